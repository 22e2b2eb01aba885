package io.raftmq.client.objectstore;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;

/** The size and usable space of a file system, for every rule that depends on the share in use. */
public record FileSystemSize(long totalBytes, long usableBytes) {

    public static FileSystemSize of(FileStore store) throws IOException {
        return new FileSystemSize(store.getTotalSpace(), store.getUsableSpace());
    }

    /** Both figures are 0 if they cannot be read. */
    public static FileSystemSize of(File directory) {
        return new FileSystemSize(directory.getTotalSpace(), directory.getUsableSpace());
    }
}
