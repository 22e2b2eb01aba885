package io.raftmq.broker.monitor.log;

import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.raftmq.client.wire.Printable;
import java.util.stream.Collectors;

/** Converters for {@code logback.xml}, so that text from clients can neither forge log lines nor control a terminal. */
public final class EscapedLogText {

    private EscapedLogText() {}

    /** The message on one line. */
    public static final class Line extends MessageConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return Printable.line(super.convert(event));
        }
    }

    /** The stack trace with every line indented, since an exception's message may have several lines. */
    public static final class Trace extends ThrowableProxyConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return super.convert(event)
                    .lines()
                    .map(line -> "  " + Printable.lines(line) + System.lineSeparator())
                    .collect(Collectors.joining());
        }
    }
}
