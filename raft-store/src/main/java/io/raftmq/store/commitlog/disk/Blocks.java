package io.raftmq.store.commitlog.disk;

import java.nio.ByteBuffer;

/** The arithmetic of a disk's blocks. */
public final class Blocks {
    /** A disk of larger ones is used through the page cache. */
    public static final int LARGEST = 64 << 10;

    private Blocks() {}

    /** The last multiple of {@code block} that is not above {@code offset}. */
    public static long down(long offset, int block) {
        return offset - offset % block;
    }

    /** The first multiple of {@code block} that is not below {@code offset}. */
    public static long up(long offset, int block) {
        return down(offset + block - 1, block);
    }

    /** A direct buffer that begins in memory where a block may: the kernel hands it to the disk as it is, a large one in few pieces. */
    public static ByteBuffer allocate(int bytes, int block) {
        if (block > 1 && bytes >= HugePages.BYTES) {
            return HugePages.allocate(bytes);
        }
        return ByteBuffer.allocateDirect(bytes + block).alignedSlice(block).slice(0, bytes);
    }

    /** Whether what remains, written at {@code position}, covers whole blocks and lies in memory as {@link #allocate} says. */
    static boolean areWhole(ByteBuffer bytes, long position, int block) {
        return bytes.isDirect()
                && position % block == 0
                && bytes.remaining() % block == 0
                && bytes.alignmentOffset(bytes.position(), block) == 0;
    }
}
