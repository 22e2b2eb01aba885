package io.raftmq.client.objectstore;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;

/** The size and usable space of a file system, for every rule that depends on the share in use. */
public record FileSystemSize(long totalBytes, long usableBytes) {
    /**
     * The build sets this variable, so that no test depends on how full its host is: a file system with plenty of space then has fixed
     * figures. Child processes inherit it.
     */
    public static final String TEST_VARIABLE = "TEST_RAFTMQ_FIXED_DISK";

    /** More than the volumes that tests fill. */
    private static final long PLENTY_BYTES = 8L << 30;

    private static final FileSystemSize FIXED = new FileSystemSize(100L << 30, 60L << 30);

    public static FileSystemSize of(FileStore store) throws IOException {
        return of(store.getTotalSpace(), store.getUsableSpace());
    }

    /** Both figures are 0 if they cannot be read. */
    public static FileSystemSize of(File directory) {
        return of(directory.getTotalSpace(), directory.getUsableSpace());
    }

    private static FileSystemSize of(long total, long usable) {
        return usable >= PLENTY_BYTES && Boolean.parseBoolean(System.getenv(TEST_VARIABLE))
                ? FIXED
                : new FileSystemSize(total, usable);
    }
}
