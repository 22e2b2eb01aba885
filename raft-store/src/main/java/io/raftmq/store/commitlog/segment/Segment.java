package io.raftmq.store.commitlog.segment;

import io.raftmq.store.commitlog.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One segment file. It is open (takes records), then closed (takes none), then sealed (has its sidecar), then deleted:
 * when no retained entry lies in it and nobody reads from it.
 */
public final class Segment {
    /** The last bytes of a segment's file are never written to: where they are no zeroes, the file was cut off. */
    public static final int LAST_ZEROES = 32;

    private final SegmentHeader header;
    private final DiskFile file;
    private final AtomicInteger liveEntries = new AtomicInteger();
    private final AtomicLong liveBytes = new AtomicLong();
    /** One for the log itself, one for each reader. */
    private final AtomicInteger holders = new AtomicInteger(1);

    private volatile long allocated;
    private volatile long durable;
    private volatile long written;
    private volatile long end;
    private volatile @Nullable Sidecar sidecar;
    private @Nullable CompletableFuture<Boolean> repair;
    private volatile boolean settled;
    private volatile boolean tellsOfDamage;
    private volatile boolean hadCorruptEntries;
    private volatile boolean corrupt;
    private volatile long entriesAtEnd;
    private volatile long entryBytesAtEnd;
    private volatile @Nullable Runnable whenUnheld;

    public Segment(SegmentHeader header, DiskFile file, long allocated, long end) {
        this.header = header;
        this.file = file;
        this.allocated = allocated;
        this.durable = allocated;
        this.written = allocated;
        this.end = end;
    }

    public static String name(long start) {
        return String.format("%020d.log", start);
    }

    public SegmentHeader header() {
        return header;
    }

    public long start() {
        return header.start();
    }

    public DiskFile file() {
        return file;
    }

    /** The file's size, zeroes ahead of the writer included. */
    public long allocated() {
        return allocated;
    }

    void allocated(long bytes) {
        allocated = bytes;
    }

    /** The file's size that a power cut leaves. Nothing is written behind it, so that a file cut short is known by its end. */
    public long durable() {
        return durable;
    }

    /**
     * How far the file had been written before the log came there, by zeroes or as a former segment with its {@link Fences}; what
     * follows is only reserved. All of a file of which nothing is known.
     */
    long written() {
        return written;
    }

    public void written(long offset) {
        written = offset;
    }

    /** Returns when everything written is on the disk, and the file's size. */
    public void force() throws IOException {
        long size = allocated;
        file.force();
        durable = size;
    }

    /** The offset after the last record. */
    public long end() {
        return end;
    }

    public void end(long offset) {
        end = offset;
    }

    public @Nullable Sidecar sidecar() {
        return sidecar;
    }

    public void sealed(Sidecar made) {
        sidecar = made;
    }

    /** Whether it takes no more records, and the attempt to seal it has ended: it may be emptied and deleted. */
    public boolean isSettled() {
        return settled;
    }

    /** @param contents all that the segment says */
    public void settle(SegmentContents contents) {
        entriesAtEnd = contents.entries();
        entryBytesAtEnd = contents.entryBytes();
        tellsOfDamage = contents.damage() != null;
        hadCorruptEntries = contents.groups().values().stream().anyMatch(group -> group.damage != null);
        settled = true;
    }

    /** Whether a recovery found some group's entries corrupt in it. */
    public boolean hadCorruptEntries() {
        return hadCorruptEntries;
    }

    /** Whether it is to be emptied because some of its bytes are corrupt. */
    public boolean isCorrupt() {
        return corrupt;
    }

    public void markCorrupt() {
        corrupt = true;
    }

    /** Whether damage was found in it that could be any group's. */
    public boolean tellsOfDamage() {
        return tellsOfDamage;
    }

    /** Entries it had when it settled. */
    public long entriesAtEnd() {
        return entriesAtEnd;
    }

    /** The bytes of their records, without what stands around them. */
    public long entryBytesAtEnd() {
        return entryBytesAtEnd;
    }

    /** Whether its sidecar could be built anew; that is tried once, and all who ask wait for it. */
    public synchronized CompletableFuture<Boolean> repaired(Supplier<CompletableFuture<Boolean>> attempt) {
        CompletableFuture<Boolean> begun = repair;
        if (begun == null || begun.isCompletedExceptionally()) {
            begun = attempt.get();
            repair = begun;
        }
        return begun;
    }

    public int liveEntries() {
        return liveEntries.get();
    }

    /** The bytes of the live entries' records, about. */
    public long liveBytes() {
        return liveBytes.get();
    }

    public void addLive(long entries, long bytes) {
        liveEntries.addAndGet((int) entries);
        liveBytes.addAndGet(bytes);
    }

    /** Fills {@code into} from {@code offset} on. */
    public void read(ByteBuffer into, long offset) throws IOException {
        file.read(into, offset);
    }

    /** Keeps the file for a reader; false if it is being deleted: look the entry up again, it has moved or is gone. */
    public boolean hold() {
        int held = holders.get();
        while (held > 0) {
            if (holders.compareAndSet(held, held + 1)) {
                return true;
            }
            held = holders.get();
        }
        return false;
    }

    public void release() {
        if (holders.decrementAndGet() == 0) {
            Runnable last = whenUnheld;
            if (last != null) {
                last.run();
            }
        }
    }

    /** The log's own hold ends; {@code then} runs once, when the last reader has gone. */
    void retire(Runnable then) {
        whenUnheld = then;
        release();
    }
}
