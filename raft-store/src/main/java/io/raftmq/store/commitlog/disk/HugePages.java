package io.raftmq.store.commitlog.disk;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Memory that lies in one piece for the disk, too. A write past the page cache hands the disk each page by itself: a mebibyte is
 * 256 pieces of ordinary pages, and one of a huge page. Linux gives these to who asks, by madvise(2), which the JDK does not offer.
 */
public final class HugePages {
    /** Of one, where ordinary pages have 4 KiB. */
    public static final int BYTES = 2 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(HugePages.class);
    private static final int MADV_DONTNEED = 4;
    private static final int MADV_HUGEPAGE = 14;
    private static final boolean AVAILABLE = load();

    private HugePages() {}

    private static boolean load() {
        try {
            if (!Platform.isLinux() || Native.SIZE_T_SIZE != Long.BYTES) {
                return false;
            }
            Native.register(HugePages.class, NativeLibrary.getProcess());
            return true;
        } catch (LinkageError | RuntimeException otherSystem) {
            LOG.info("log: huge pages are not available ({})", otherSystem.toString());
            return false;
        }
    }

    private static native int madvise(ByteBuffer memory, long length, int advice);

    /** A direct buffer of zeroes that begins where a huge page does; of ordinary pages if the system has no others to give. */
    public static ByteBuffer allocate(int bytes) {
        int whole = Math.toIntExact(Blocks.up(bytes, BYTES));
        ByteBuffer memory = ByteBuffer.allocateDirect(whole + BYTES).alignedSlice(BYTES);
        if (AVAILABLE && madvise(memory, whole, MADV_HUGEPAGE) == 0) {
            // The JDK has zeroed it, so it has ordinary pages by now. They go, and the next touch brings huge ones.
            madvise(memory, whole, MADV_DONTNEED);
        }
        return memory.slice(0, bytes);
    }
}
