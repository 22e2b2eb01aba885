package io.raftmq.broker.monitor.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import io.raftmq.client.wire.Printable;
import java.util.Arrays;
import org.slf4j.helpers.MessageFormatter;

/**
 * Formats a log event for support archives. A library's arguments and any exception's message may quote a request, with its
 * credentials or message bodies, so they are left out.
 */
final class ShareableLine {
    private static final int MAX_CHARS = 1_000;
    private static final int MAX_CAUSES = 4;
    private static final int MAX_FRAMES = 12;

    private ShareableLine() {}

    static String of(ILoggingEvent event) {
        String message =
                String.valueOf(hasSafeArguments(event.getLoggerName()) ? withArguments(event) : event.getMessage());
        StringBuilder line = new StringBuilder()
                .append(event.getInstant())
                .append(' ')
                .append(event.getLevel())
                .append(" [")
                .append(event.getThreadName())
                .append("] ")
                .append(event.getLoggerName())
                .append(' ')
                .append(Printable.line(message.substring(0, Math.min(message.length(), MAX_CHARS))))
                .append('\n');
        IThrowableProxy thrown = event.getThrowableProxy();
        for (int depth = 0; thrown != null && depth < MAX_CAUSES; depth++, thrown = thrown.getCause()) {
            line.append(depth == 0 ? "" : "Caused by: ")
                    .append(thrown.getClassName())
                    .append('\n');
            Arrays.stream(thrown.getStackTraceElementProxyArray())
                    .limit(MAX_FRAMES)
                    .forEach(frame -> line.append('\t').append(frame).append('\n'));
        }
        return line.toString();
    }

    /** The packages that handle logins log the name that was tried, which may be a password in the wrong field. */
    private static boolean hasSafeArguments(String logger) {
        return logger.startsWith("io.raftmq.") && !logger.contains(".access.") && !logger.contains(".session.");
    }

    private static String withArguments(ILoggingEvent event) {
        if (event.getArgumentArray() == null) {
            return event.getMessage();
        }
        Object[] arguments = Arrays.stream(event.getArgumentArray())
                .map(argument ->
                        argument instanceof Throwable ? argument.getClass().getName() : argument)
                .toArray();
        return MessageFormatter.basicArrayFormat(event.getMessage(), arguments);
    }
}
