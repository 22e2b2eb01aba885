package io.raftmq.chaos.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Limits the CPU time of a child process as a container does, with the cpu controller of cgroup v1. Its control group is created
 * below that of this process, so the limits of that group still apply.
 */
public final class CpuQuota implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup/cpu");
    private static final String QUOTA = "cpu.cfs_quota_us";
    private static final String MEMBERS = "cgroup.procs";
    private static final String THROTTLED = "nr_throttled ";
    private static final int PERIOD_MICROS = 100_000;
    private static final Duration EMPTY_WITHIN = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(10);

    private final Path parent = ownGroup();
    private final Path group;

    private CpuQuota(long pid) {
        this.group = parent.resolve("raftmq-chaos-" + pid);
    }

    /** Why it cannot be done here, if so. */
    public static Optional<String> missing() {
        return Files.isDirectory(ROOT) && Files.isWritable(ownGroup().resolve(QUOTA))
                ? Optional.empty()
                : Optional.of("no writable cpu controller (cgroup version 1) at " + ROOT);
    }

    /** Limits the process to {@code percent} of one core. */
    public static CpuQuota of(long pid, int percent) {
        CpuQuota quota = new CpuQuota(pid);
        try {
            Files.createDirectories(quota.group);
            quota.set("cpu.cfs_period_us", PERIOD_MICROS);
            quota.set(QUOTA, PERIOD_MICROS / 100L * percent);
            quota.set(MEMBERS, pid);
            return quota;
        } catch (IOException e) {
            quota.close();
            throw new MachineException("cannot limit the CPU of process " + pid, e);
        }
    }

    /** In how many periods of 100 ms the kernel has stopped the process. */
    public long throttledPeriods() {
        try {
            return Files.readAllLines(group.resolve("cpu.stat")).stream()
                    .filter(line -> line.startsWith(THROTTLED))
                    .mapToLong(line -> Long.parseLong(line.substring(THROTTLED.length())))
                    .sum();
        } catch (IOException e) {
            throw new MachineException("cannot read the statistics of " + group, e);
        }
    }

    /** Lifts the limit and removes the group. The kernel does not move a thread that is exiting, so this waits for those. */
    @Override
    public void close() {
        long deadline = System.nanoTime() + EMPTY_WITHIN.toNanos();
        while (Files.exists(group)) {
            try {
                set(QUOTA, -1);
                for (String member : Files.readAllLines(group.resolve(MEMBERS))) {
                    Files.writeString(parent.resolve(MEMBERS), member);
                }
                Files.delete(group);
            } catch (IOException busy) {
                if (System.nanoTime() - deadline > 0) {
                    throw new MachineException("cannot remove " + group, busy);
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    private void set(String file, long value) throws IOException {
        Files.writeString(group.resolve(file), String.valueOf(value));
    }

    private static Path ownGroup() {
        try {
            Path own = ROOT.resolve(Throttle.groupOf("cpu", Files.readAllLines(Path.of("/proc/self/cgroup"))));
            return Files.isDirectory(own) ? own : ROOT; // a container sees its own group as the root
        } catch (IOException e) {
            throw new MachineException("cannot find the control group of this process", e);
        }
    }
}
