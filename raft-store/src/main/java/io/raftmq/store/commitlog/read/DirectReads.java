package io.raftmq.store.commitlog.read;

import io.raftmq.store.DirectReadStats;
import io.raftmq.store.commitlog.disk.Blocks;
import io.raftmq.store.commitlog.disk.HugePages;
import io.raftmq.store.commitlog.read.ReadMemory.Loan;
import io.raftmq.store.commitlog.segment.Segment;
import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads large records past the page cache: most of a backlog is read once or a few times, and bringing it into the cache would cost
 * more than all else. What the cache is to have says {@link ReadAdmission}. Thread-safe.
 */
final class DirectReads {
    /** Smaller records are had faster where the kernel reads ahead. */
    static final int LEAST_BYTES = 64 << 10;

    static final int MEMORY_BYTES = 32 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(DirectReads.class);

    private final int block;
    private final ReadMemory memory = new ReadMemory(MEMORY_BYTES, HugePages::allocate);
    private final LongSupplier monotonicNanos;
    private final ReadAdmission admission;
    private final LongAdder bytesRead = new LongAdder();
    private final LongAdder withoutMemory = new LongAdder();
    private final AtomicLong failed = new AtomicLong();

    /** @param block {@link io.raftmq.store.commitlog.disk.Disk#block} */
    DirectReads(int block, LongSupplier monotonicNanos) {
        this.block = block;
        this.monotonicNanos = monotonicNanos;
        this.admission = new ReadAdmission(monotonicNanos);
    }

    /**
     * The record, unchecked; null if it is better read through the cache.
     *
     * @param offset where the record begins in its segment
     * @param bytes of the whole record
     */
    @Nullable
    Loan read(Segment segment, long offset, int bytes) {
        if (block == 1 || bytes < LEAST_BYTES) {
            return null;
        }
        long position = segment.start() + offset;
        long since = monotonicNanos.getAsLong();
        Loan loan = admission.admits(position) ? null : fromTheDisk(segment, offset, bytes);
        if (loan == null) {
            admission.admitted(position);
        } else {
            admission.readPast(position, since);
        }
        return loan;
    }

    private @Nullable Loan fromTheDisk(Segment segment, long offset, int bytes) {
        long from = Blocks.down(offset, block);
        Loan loan = memory.lend((int) (Blocks.up(offset + bytes, block) - from));
        if (loan == null) {
            withoutMemory.increment();
            return null;
        }
        boolean lent = false;
        try {
            if (from + segment.file().readPastTheCache(loan.bytes(), from) < offset + bytes) {
                throw new EOFException("the read ended within the record at " + offset);
            }
            loan.narrow((int) (offset - from), bytes);
            bytesRead.add(bytes);
            lent = true;
            return loan;
        } catch (IOException e) {
            failed(segment, e);
            return null;
        } finally {
            if (!lent) {
                loan.close();
            }
        }
    }

    /** Told once: what makes one fail may make all. */
    private void failed(Segment segment, IOException why) {
        if (failed.incrementAndGet() == 1) {
            LOG.warn(
                    "log: a direct read of {} failed; falling back to the page cache. Further failures are only"
                            + " counted: {}",
                    Segment.name(segment.start()),
                    why.toString());
        }
    }

    DirectReadStats stats() {
        return new DirectReadStats(bytesRead.sum(), withoutMemory.sum(), failed.get());
    }
}
