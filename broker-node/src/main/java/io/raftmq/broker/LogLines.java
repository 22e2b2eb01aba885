package io.raftmq.broker;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Where log lines go: the file of {@code log.file}, appended to, or standard output. A rotating tool may rename the file;
 * the node goes on writing to it until it is restarted.
 */
public final class LogLines extends OutputStreamAppender<ILoggingEvent> {
    /** System property: the file; absent or empty means standard output. */
    static final String FILE_PROPERTY = "raftmq.log.file";

    /** Whether this user can write to the file. Does not make it: who checks may be another user than the node. */
    static boolean canWrite(Path file) {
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

    /** A node without its log file is worth more than none, and one without any log worth little. */
    private static OutputStream target() {
        String file = System.getProperty(FILE_PROPERTY, "");
        if (file.isEmpty()) {
            return System.out;
        }
        try {
            return Files.newOutputStream(Path.of(file), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            System.err.println("log.file is not writable; logging to standard output: " + e);
            return System.out;
        }
    }
}
