package io.raftmq.simulation.junit;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import java.util.BitSet;

/** System calls that make thread switches cheaper. They affect only speed, so a kernel may refuse them. */
final class Linux {
    private static final int PR_FUTEX_HASH = 78;
    private static final int PR_FUTEX_HASH_SET_SLOTS = 1;
    private static final int FUTEX_SLOTS = 8192;

    static {
        Native.register(Linux.class, NativeLibrary.getProcess());
    }

    private Linux() {}

    /**
     * Recent kernels size a process's table of waiting threads by the number of cores: 16 slots for two. Each wake-up searches one slot,
     * and a test JVM has thousands of threads.
     */
    static void enlargeFutexTable() {
        prctl(PR_FUTEX_HASH, PR_FUTEX_HASH_SET_SLOTS, FUTEX_SLOTS, 0, 0);
    }

    static int currentCore() {
        return Math.max(0, sched_getcpu());
    }

    static void pin(int threadId, int core) {
        BitSet cores = new BitSet();
        cores.set(core);
        long[] mask = cores.toLongArray();
        sched_setaffinity(threadId, (long) mask.length * Long.BYTES, mask);
    }

    private static native int prctl(int option, long second, long third, long fourth, long fifth);

    private static native int sched_getcpu();

    private static native int sched_setaffinity(int threadId, long maskBytes, long[] mask);
}
