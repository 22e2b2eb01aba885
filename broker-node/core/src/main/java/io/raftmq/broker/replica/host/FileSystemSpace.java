package io.raftmq.broker.replica.host;

import io.raftmq.client.objectstore.FileSystemSize;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The space of the file system that a directory lies on, asked anew each time. */
public final class FileSystemSpace implements DiskWatch.DiskSpace {
    private final Path directory;

    /** Looked up once, since that parses the mount table. */
    private @Nullable FileStore store;

    public FileSystemSpace(Path directory) {
        this.directory = directory;
    }

    @Override
    public long totalBytes() throws IOException {
        return size().totalBytes();
    }

    @Override
    public long usableBytes() throws IOException {
        return size().usableBytes();
    }

    private synchronized FileSystemSize size() throws IOException {
        if (store == null) {
            store = Files.getFileStore(directory);
        }
        return FileSystemSize.of(store);
    }
}
