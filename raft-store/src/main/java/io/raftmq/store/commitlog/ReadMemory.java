package io.raftmq.store.commitlog;

import io.raftmq.store.LentPayload;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A fixed amount of memory that the disk can read into, lent out in pieces. It is taken from the system when it is first asked
 * for, and the lowest piece that fits is given, so that little of it is ever touched. Thread-safe.
 */
final class ReadMemory {
    /** Pieces begin at multiples of it, as blocks of any disk may. */
    static final int UNIT = Blocks.LARGEST;

    private final int units;
    private final BitSet lent = new BitSet();
    private @Nullable ByteBuffer memory;

    ReadMemory(int bytes) {
        this.units = bytes / UNIT;
    }

    /** Null if so much is not free in one piece. */
    synchronized @Nullable Loan lend(int bytes) {
        int count = (int) (Blocks.up(bytes, UNIT) / UNIT);
        int first = firstFit(count);
        if (first > units - count) {
            return null;
        }
        if (memory == null) {
            memory = HugePages.allocate(units * UNIT);
        }
        lent.set(first, first + count);
        return new Loan(memory.slice(first * UNIT, bytes), first, count);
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
