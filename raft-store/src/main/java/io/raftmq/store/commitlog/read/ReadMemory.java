package io.raftmq.store.commitlog.read;

import io.raftmq.store.LentPayload;
import io.raftmq.store.commitlog.disk.Blocks;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fixed amount of memory that the disk can read into, lent out in pieces. It is taken from the system when it is first asked
 * for, and the lowest piece that fits is given, so that the same few pages serve again and again. Thread-safe.
 */
final class ReadMemory {
    /** Pieces begin at multiples of it, as blocks of any disk may. */
    static final int UNIT = Blocks.LARGEST;

    private static final Logger LOG = LoggerFactory.getLogger(ReadMemory.class);

    private final IntFunction<ByteBuffer> system;
    private final BitSet lent = new BitSet();
    private int units;
    private @Nullable ByteBuffer memory;

    /** @param system gives so many bytes, at a multiple of {@link #UNIT} */
    ReadMemory(int bytes, IntFunction<ByteBuffer> system) {
        this.system = system;
        this.units = bytes / UNIT;
    }

    /** Null if so much is not free in one piece. */
    synchronized @Nullable Loan lend(int bytes) {
        int count = (int) (Blocks.up(bytes, UNIT) / UNIT);
        int first = firstFit(count);
        if (first > units - count) {
            return null;
        }
        ByteBuffer all = memory();
        if (all == null) {
            return null;
        }
        lent.set(first, first + count);
        return new Loan(all.slice(first * UNIT, bytes), first, count);
    }

    /** Asked for once: the JDK collects and sleeps before it refuses. */
    private @Nullable ByteBuffer memory() {
        if (memory == null) {
            try {
                memory = system.apply(units * UNIT);
            } catch (OutOfMemoryError refused) {
                LOG.warn("log: direct reads are disabled until the node restarts: {}", refused.getMessage());
                units = 0;
            }
        }
        return memory;
    }

    private int firstFit(int count) {
        int free = lent.nextClearBit(0);
        for (int taken = lent.nextSetBit(free); taken >= 0 && taken - free < count; taken = lent.nextSetBit(free)) {
            free = lent.nextClearBit(taken);
        }
        return free;
    }

    private synchronized void takeBack(int first, int count) {
        lent.clear(first, first + count);
    }

    /** One piece. Whoever asked for it fills and narrows it before anybody else sees it. */
    final class Loan implements LentPayload {
        private final int first;
        private final int count;
        private final AtomicBoolean closed = new AtomicBoolean();
        private ByteBuffer bytes;

        private Loan(ByteBuffer bytes, int first, int count) {
            this.bytes = bytes;
            this.first = first;
            this.count = count;
        }

        @Override
        public ByteBuffer bytes() {
            return bytes.duplicate();
        }

        /** From now on only this part of its bytes shows. */
        void narrow(int from, int length) {
            bytes = bytes.slice(from, length);
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                takeBack(first, count);
            }
        }
    }
}
