package io.raftmq.simulation.junit;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.BitSet;

/** System calls that make thread switches cheaper. They affect only speed, so a kernel may refuse them. */
final class Linux {
    private static final int PR_FUTEX_HASH = 78;
    private static final long PR_FUTEX_HASH_SET_SLOTS = 1;
    private static final long FUTEX_SLOTS = 8192;

    private static final MethodHandle PRCTL = function(
            "prctl",
            FunctionDescriptor.ofVoid(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            Linker.Option.firstVariadicArg(1));
    private static final MethodHandle GET_CPU = function("sched_getcpu", FunctionDescriptor.of(JAVA_INT));
    private static final MethodHandle SET_AFFINITY =
            function("sched_setaffinity", FunctionDescriptor.ofVoid(JAVA_INT, JAVA_LONG, ADDRESS));

    private Linux() {}

    /**
     * Recent kernels size a process's table of waiting threads by the number of cores: 16 slots for two. Each wake-up searches one slot,
     * and a test JVM has thousands of threads.
     */
    static void enlargeFutexTable() {
        try {
            PRCTL.invokeExact(PR_FUTEX_HASH, PR_FUTEX_HASH_SET_SLOTS, FUTEX_SLOTS, 0L, 0L);
        } catch (Throwable thrown) {
            throw new IllegalStateException(thrown);
        }
    }

    static int currentCore() {
        try {
            return Math.max(0, (int) GET_CPU.invokeExact());
        } catch (Throwable thrown) {
            throw new IllegalStateException(thrown);
        }
    }

    static void pin(int threadId, int core) {
        BitSet cores = new BitSet();
        cores.set(core);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment mask = arena.allocateFrom(JAVA_LONG, cores.toLongArray());
            SET_AFFINITY.invokeExact(threadId, mask.byteSize(), mask);
        } catch (Throwable thrown) {
            throw new IllegalStateException(thrown);
        }
    }

    private static MethodHandle function(String name, FunctionDescriptor type, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }
}
