package io.raftmq.broker.replica.host;

import io.raftmq.client.objectstore.FileSystemSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The space of the file system that a directory lies on, asked anew each time. */
public record FileSystemSpace(Path directory) implements DiskWatch.DiskSpace {
    @Override
    public long totalBytes() throws IOException {
        return FileSystemSize.of(Files.getFileStore(directory)).totalBytes();
    }

    @Override
    public long usableBytes() throws IOException {
        return FileSystemSize.of(Files.getFileStore(directory)).usableBytes();
    }
}
