package io.raftmq.store.commitlog.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Memory that lies in one piece for the disk, too. A write past the page cache hands the disk each page by itself: a mebibyte is
 * 256 pieces of ordinary pages, and one of a huge page. Linux gives these to who asks, by madvise(2), which the JDK does not offer.
 */
public final class HugePages {
    /** Of one, where ordinary pages have 4 KiB. */
    public static final int BYTES = 2 << 20;

    private static final int MADV_DONTNEED = 4;
    private static final int MADV_HUGEPAGE = 14;
    private static final @Nullable MethodHandle MADVISE =
            Libc.function("madvise", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));

    private HugePages() {}

    private static boolean advise(ByteBuffer memory, long length, int advice) {
        try {
            return MADVISE != null && (int) MADVISE.invokeExact(MemorySegment.ofBuffer(memory), length, advice) == 0;
        } catch (Throwable thrown) {
            throw Libc.unchecked(thrown);
        }
    }

    /** A direct buffer of zeroes that begins where a huge page does; of ordinary pages if the system has no others to give. */
    public static ByteBuffer allocate(int bytes) {
        int whole = Math.toIntExact(Blocks.up(bytes, BYTES));
        ByteBuffer memory = ByteBuffer.allocateDirect(whole + BYTES).alignedSlice(BYTES);
        if (advise(memory, whole, MADV_HUGEPAGE)) {
            // The JDK has zeroed it, so it has ordinary pages by now. They go, and the next touch brings huge ones.
            advise(memory, whole, MADV_DONTNEED);
        }
        return memory.slice(0, bytes);
    }
}
