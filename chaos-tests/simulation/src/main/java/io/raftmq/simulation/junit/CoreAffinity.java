package io.raftmq.simulation.junit;

import io.raftmq.simulation.scheduler.Jdk;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Keeps the simulated threads on one core. Only one of them runs at a time, and a switch to another core finds cold caches.
 *
 * <p>A fixed core could be busy while another is idle. They therefore follow this thread, which is not pinned, and which the kernel
 * wakes on an idle core if there is one.
 */
final class CoreAffinity extends Thread {
    private static final long PERIOD_NANOS = 3_000_000_000L;

    /** This thread and the JVM's own, such as the compiler. */
    private final Set<String> unpinned = new HashSet<>();

    private int core = -1;
    private volatile boolean installed;

    private CoreAffinity() {
        super("simulation-affinity");
        setDaemon(true);
    }

    /** Pins the calling thread and all later ones. Call it outside the simulation. */
    static void install() {
        CoreAffinity affinity = new CoreAffinity();
        affinity.start();
        affinity.unpinned.addAll(threadIds());
        affinity.unpinned.remove(ownThreadId());
        affinity.moveToCurrentCore();
        affinity.installed = true;
    }

    @Override
    public void run() {
        while (true) {
            Jdk.park(false, PERIOD_NANOS);
            if (installed) {
                moveToCurrentCore();
            }
        }
    }

    private void moveToCurrentCore() {
        int current = Linux.currentCore();
        if (current != core) {
            core = current;
            for (String id : threadIds()) {
                if (!unpinned.contains(id)) {
                    Linux.pin(Integer.parseInt(id), core);
                }
            }
        }
    }

    private static List<String> threadIds() {
        return Arrays.asList(Objects.requireNonNull(new File("/proc/self/task").list()));
    }

    private static String ownThreadId() {
        try {
            return new File("/proc/thread-self").getCanonicalFile().getName();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
