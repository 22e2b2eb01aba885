package io.raftmq.client.cli.support;

import io.raftmq.client.wire.text.Durations;
import io.raftmq.client.wire.text.Sizes;
import io.raftmq.client.wire.text.ValueException;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Adapts {@link Durations} and {@link Sizes} to picocli. */
public final class Units {
    private Units() {}

    public static Duration duration(String text) {
        try {
            return Durations.parse(text);
        } catch (ValueException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    static long size(String text) {
        try {
            return Sizes.parse(text);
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

    /** As {@link SizeConverter}, but a small number needs its unit: {@code 10} in place of {@code 10GiB} would delete nearly everything. */
    public static final class RetentionSizeConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            long bytes = size(text);
            if (bytes > 1 && bytes <= 1_024 && text.matches("\\d+")) {
                throw new TypeConversionException("'" + text + "' has no unit; write " + text + "GiB or " + text
                        + "MiB, or " + text + "B for bytes");
            }
            return bytes;
        }
    }

    /** A duration as it would be written on the command line. */
    public static String text(Duration duration) {
        return Durations.format(duration);
    }

    /** A duration within a JSON string, where scripts expect only days, seconds or milliseconds. */
    public static String jsonText(Duration duration) {
        long millis = duration.toMillis();
        if (duration.isNegative()) {
            return "none";
        } else if (millis % 86_400_000 == 0 && millis > 0) {
            return millis / 86_400_000 + "d";
        } else if (millis % 1_000 == 0) {
            return millis / 1_000 + "s";
        }
        return millis + "ms";
    }
}
