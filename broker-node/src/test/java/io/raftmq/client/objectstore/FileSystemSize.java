package io.raftmq.client.objectstore;

import io.raftmq.simulation.Simulation;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;

/**
 * Precedes the client's class of this name on the class path of this module's tests, many of which need the shipped disk thresholds.
 * On real time a file system with plenty of space counts as 40 % full, as in the simulation.
 */
public record FileSystemSize(long totalBytes, long usableBytes) {
    /** More than the volumes that tests fill. */
    private static final long PLENTY_BYTES = 2L << 30;

    public static FileSystemSize of(FileStore store) throws IOException {
        return of(store.getTotalSpace(), store.getUsableSpace());
    }

    public static FileSystemSize of(File directory) {
        return of(directory.getTotalSpace(), directory.getUsableSpace());
    }

    private static FileSystemSize of(long total, long usable) {
        return usable < PLENTY_BYTES || Simulation.isActive()
                ? new FileSystemSize(total, usable)
                : new FileSystemSize(100L << 30, 60L << 30);
    }
}
