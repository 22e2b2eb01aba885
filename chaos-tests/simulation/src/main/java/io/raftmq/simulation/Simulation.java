package io.raftmq.simulation;

import io.raftmq.simulation.hooks.Disks;
import io.raftmq.simulation.hooks.PowerCuts;
import io.raftmq.simulation.scheduler.Scheduler;
import java.io.IOException;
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

    /** From now on, remembers what positional writes of file channels replace below the directory, until an fsync covers them. */
    public static void trackWrites(Path directory) {
        Scheduler.require();
        PowerCuts.track(directory);
    }

    /** Copies a tracked directory at this instant, with its unsynced writes lost or torn, and returns their number. Tracking ends. */
    public static int copyAfterPowerCut(Path directory, Path copy) throws IOException {
        Scheduler.require();
        return PowerCuts.copy(directory, copy);
    }
}
