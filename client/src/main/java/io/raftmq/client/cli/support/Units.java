package io.raftmq.client.cli.support;

import io.raftmq.client.ops.Syntax;
import io.raftmq.client.wire.text.Durations;
import io.raftmq.client.wire.text.Sizes;
import io.raftmq.client.wire.text.ValueException;
import java.time.Duration;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Adapts {@link Durations}, {@link Sizes} and {@link Syntax} to picocli. */
public final class Units {
    private Units() {}

    public static Duration duration(String text) {
        return parse(text, Durations::parse);
    }

    static long size(String text) {
        return parse(text, Sizes::parse);
    }

    public static <T> T parse(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (ValueException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** For options of type {@code Long} that mean bytes. */
    public static final class SizeConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return size(text);
        }
    }

    /** See {@link Durations#parseLifetime}. */
    public static final class LifetimeConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return parse(text, Durations::parseLifetime);
        }
    }

    /** See {@link Syntax#byteRate}. */
    public static final class RateConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return parse(text, Syntax::byteRate);
        }
    }

    /** A duration as it would be written on the command line. */
    public static String text(Duration duration) {
        return Durations.format(duration);
    }
}
