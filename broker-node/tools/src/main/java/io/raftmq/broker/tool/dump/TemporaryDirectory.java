package io.raftmq.broker.tool.dump;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A private directory without subdirectories, deleted on close or when the process is interrupted. */
public final class TemporaryDirectory implements AutoCloseable {
    private final Path path;
    private final Thread onExit = new Thread(this::delete, "dump-cleanup");

    public TemporaryDirectory(Path parent) throws IOException {
        path = Files.createTempDirectory(parent, "raftmq-dump");
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    public Path path() {
        return path;
    }

    private void delete() {
        File[] files = path.toFile().listFiles();
        for (File file : files == null ? new File[0] : files) {
            file.delete();
        }
        path.toFile().delete();
    }

    @Override
    public void close() {
        delete();
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException exiting) {
            // The hook is running, and finds nothing left.
        }
    }
}
