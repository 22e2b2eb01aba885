package io.raftmq.broker.monitor.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import io.raftmq.broker.config.LoadedConfig;
import io.raftmq.broker.config.Setting;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;

/** Where log lines go: the file of {@code log.file}, which is rotated, or standard output. */
public final class LogLines extends OutputStreamAppender<ILoggingEvent> {
    /** System property: the file; absent or empty means standard output. */
    static final String FILE_PROPERTY = "raftmq.log.file";

    private static final String MAX_BYTES_PROPERTY = "raftmq.log.file.max-bytes";
    private static final String KEEP_PROPERTY = "raftmq.log.file.keep";

    /** Must be called before the first logger is created. */
    public static void configure(LoadedConfig loaded) {
        loaded.values().stream()
                .filter(value -> value.setting() == Setting.LOG_LEVEL && !value.isDefault())
                .forEach(value -> System.setProperty(Setting.LOG_LEVEL.environmentName(), value.text()));
        loaded.config().logFile().ifPresent(file -> {
            System.setProperty(FILE_PROPERTY, file.toString());
            System.setProperty(MAX_BYTES_PROPERTY, Long.toString(loaded.logFileMaxBytes()));
            System.setProperty(KEEP_PROPERTY, Integer.toString(loaded.logFilesKept()));
        });
    }

    /** As {@link #configure}, for a command that prints its results: without a log file it logs nothing. */
    public static void configureForTool(LoadedConfig loaded) {
        configure(loaded);
        if (loaded.config().logFile().isEmpty()) {
            System.setProperty("RAFTMQ_LOG_LEVEL", "OFF");
        }
    }

    /** Whether this user can write to the file. Does not make it: who checks may be another user than the node. */
    public static boolean canWrite(Path file) {
        if (Files.exists(file)) {
            return Files.isWritable(file) && !Files.isDirectory(file);
        }
        Path parent = file.toAbsolutePath().getParent();
        return parent != null && Files.isDirectory(parent) && Files.isWritable(parent);
    }

    @Override
    public void start() {
        setOutputStream(target());
        super.start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (!RoutineRaftLines.matches(event)) {
            write(event);
        } else if (getContext() instanceof LoggerContext loggers
                && loggers.getLogger(Logger.ROOT_LOGGER_NAME).isInfoEnabled()) {
            write(RoutineRaftLines.asInfo(event, loggers.getLogger(event.getLoggerName())));
        }
    }

    /** Debug lines may quote requests, so support archives do not get them. */
    private void write(ILoggingEvent event) {
        if (event.getLevel().isGreaterOrEqual(Level.INFO)) {
            RecentLog.OF_PROCESS.add(ShareableLine.of(event));
        }
        super.append(event);
    }

    /** A node without its log file is worth more than none, and one without any log worth little. */
    private static OutputStream target() {
        String file = System.getProperty(FILE_PROPERTY, "");
        if (file.isEmpty()) {
            return System.out;
        }
        try {
            return new RotatingFile(
                    Path.of(file), Long.getLong(MAX_BYTES_PROPERTY, -1), Integer.getInteger(KEEP_PROPERTY, 1));
        } catch (IOException e) {
            System.err.println("log.file is not writable; logging to standard output: " + e);
            return System.out;
        }
    }
}
