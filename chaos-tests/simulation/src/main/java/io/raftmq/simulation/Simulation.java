package io.raftmq.simulation;

import io.raftmq.simulation.hooks.Disks;
import io.raftmq.simulation.scheduler.Scheduler;
import java.nio.file.Path;

/** What a test can ask of the simulation as a whole. {@link Host} has the faults of one node. */
public final class Simulation {
    private Simulation() {}

    /** Whether the calling thread runs on virtual time. */
    public static boolean isActive() {
        return Scheduler.current() != null;
    }

    /** Sets what the file system reports for a directory and all below it. Writes neither change the figures nor fail. */
    public static void setDiskSpace(Path directory, long totalBytes, long usableBytes) {
        Scheduler.require();
        Disks.setSpace(directory, totalBytes, usableBytes);
    }
}
