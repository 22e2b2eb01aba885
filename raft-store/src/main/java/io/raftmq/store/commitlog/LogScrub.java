package io.raftmq.store.commitlog;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.ScrubFinding;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.commitlog.disk.Blocks;
import io.raftmq.store.commitlog.disk.DiskFile;
import io.raftmq.store.commitlog.index.GroupIndex;
import io.raftmq.store.commitlog.segment.ContentRun;
import io.raftmq.store.commitlog.segment.GroupContents;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.ScanResult;
import io.raftmq.store.commitlog.segment.ScanWindow;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentContents;
import io.raftmq.store.commitlog.segment.SegmentHeader;
import io.raftmq.store.commitlog.segment.SegmentScanner;
import io.raftmq.store.commitlog.segment.Sidecar;
import io.raftmq.store.commitlog.write.ExclusiveTask;
import io.raftmq.store.commitlog.write.LogThreads;
import io.raftmq.store.commitlog.write.VoteFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Verifies the log's files against their checksums, and starts the repair of what is corrupt. Used by one thread at a time. */
public final class LogScrub {
    private static final int WINDOW_BYTES = 256 << 10;

    private final LogAssembly parts;
    private final LogThreads threads;
    private final LogRepair repair;
    private @Nullable ByteBuffer window;

    /**
     * What a pass needs from its caller.
     *
     * @param bytesRead may block to limit the rate, and throw to end the pass
     * @param repairEntry tries to repair an entry; returns whether it is readable now
     */
    public record Pass(LongConsumer bytesRead, Predicate<CorruptEntry> repairEntry, Consumer<ScrubFinding> found) {}

    /** Ends the check of a segment that was deleted meanwhile, so that its space comes back. */
    private static final class SegmentDeleted extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    LogScrub(LogAssembly parts, LogThreads threads, LogRepair repair) {
        this.parts = parts;
        this.threads = threads;
        this.repair = repair;
    }

    /** The start positions of the segments there are now, ascending. */
    public long[] segments() {
        return parts.files().all().stream().mapToLong(Segment::start).toArray();
    }

    /** Verifies the vote journal, and rewrites it from memory if it is corrupt. */
    public void votes(Pass pass) {
        VoteFile votes = parts.votes();
        boolean[] corrupt = new boolean[1];
        long[] bytes = new long[1];
        try {
            threads.run(new ExclusiveTask("checking the vote journal", () -> {
                corrupt[0] = !votes.isIntact(file -> uncached(file, read -> bytes[0] += read));
                if (corrupt[0]) {
                    votes.rewriteFromMemory();
                }
            }));
            if (corrupt[0]) {
                pass.found.accept(new ScrubFinding("the vote journal was corrupt and has been rewritten", true));
            }
        } catch (LogFullException full) {
            pass.found.accept(new ScrubFinding(
                    "the vote journal is corrupt and cannot be rewritten: " + full.getMessage(), false));
        }
        pass.bytesRead.accept(bytes[0]);
    }

    /** Verifies a segment as far as it is written, and its index file. Does nothing if it has been deleted. */
    public void segment(long start, Pass pass) {
        Segment segment = parts.files().at(start);
        if (segment == null || !segment.hold()) {
            return;
        }
        LongConsumer bytesRead = bytes -> {
            pass.bytesRead.accept(bytes);
            if (parts.files().at(start) == null) {
                throw new SegmentDeleted();
            }
        };
        try {
            if (!verify(segment, bytesRead, pass)) {
                salvage(segment, pass);
            }
        } catch (SegmentDeleted e) {
            // Nothing in it is needed any more.
        } finally {
            segment.release();
        }
    }

    private boolean verify(Segment segment, LongConsumer bytesRead, Pass pass) {
        Sidecar sidecar = segment.isSettled() ? segment.sidecar() : null;
        long end = segment.end();
        DiskFile file = uncached(segment.file(), bytesRead);
        ScanResult scan;
        try {
            ByteBuffer header = ByteBuffer.allocate(SegmentHeader.BYTES);
            file.read(header, 0);
            if (!header.flip().equals(segment.header().encode())) {
                return false;
            }
            if (sidecar == null) {
                return recordsAreIntact(new ScanWindow(segment.header(), file, end));
            }
            scan = new SegmentScanner(segment.header(), file, end, parts.files().fences(), true, segment.start() + end)
                    .scan();
        } catch (IOException unreadable) {
            return false;
        }
        if (scan.damaged() || !sidecar.sameDirectory(scan.contents())) {
            return false;
        }
        if (!indexIsIntact(segment, scan.contents(), bytesRead)) {
            rewriteIndex(segment, scan.contents(), pass);
        }
        return true;
    }

    private static boolean recordsAreIntact(ScanWindow records) throws IOException {
        long offset = SegmentHeader.BYTES;
        while (offset < records.size()) {
            RecordHeader header = records.header(offset);
            if (header == null || !records.payloadIntact(header, offset)) {
                return false;
            }
            offset += header.size();
        }
        return true;
    }

    private boolean indexIsIntact(Segment segment, SegmentContents contents, LongConsumer bytesRead) {
        try (DiskFile file = parts.disk().open(Sidecar.name(segment.start()))) {
            Sidecar stored = Sidecar.read(uncached(file, bytesRead), segment.header());
            if (stored == null || !stored.sameDirectory(contents)) {
                return false;
            }
            int ordinal = 0;
            for (GroupContents group : contents.groups().values()) {
                for (ContentRun run : group.runs) {
                    for (long index = run.first; index <= run.last; index++) {
                        if (stored.place(ordinal++) != run.table.place(index)) {
                            return false;
                        }
                    }
                }
            }
            return true;
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** On the background thread, which is the only one that writes index files. */
    private void rewriteIndex(Segment segment, SegmentContents contents, Pass pass) {
        String name = "index file " + Sidecar.name(segment.start());
        ScrubFinding finding = CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                segment.sealed(Sidecar.write(parts.disk(), segment.header(), segment.end(), contents));
                                return new ScrubFinding(name + " was corrupt and has been rebuilt", true);
                            } catch (IOException e) {
                                return new ScrubFinding(name + " is corrupt and cannot be rebuilt: " + e, false);
                            }
                        },
                        threads.background())
                .join();
        pass.found.accept(finding);
    }

    /** The page cache may still hold what the disk has lost, so the segment is emptied even if every entry reads well. */
    private void salvage(Segment segment, Pass pass) {
        String name = "segment " + Segment.name(segment.start());
        long[] lost = new long[1];
        for (GroupIndex index : parts.groups().all()) {
            repair.readAll(
                    index,
                    segment,
                    record -> pass.bytesRead.accept(
                            RecordHeader.size(record.payload().remaining())),
                    entry -> lost[0] += pass.repairEntry.test(entry) ? 0 : 1);
        }
        if (lost[0] > 0) {
            pass.found.accept(
                    new ScrubFinding(name + " has corrupt entries that could not be repaired: " + lost[0], false));
            return;
        }
        try {
            repair.evacuate(segment);
            pass.found.accept(new ScrubFinding(
                    name + " has corrupt bytes; all its entries are readable and are being moved to another segment",
                    true));
        } catch (LogFullException full) {
            pass.found.accept(
                    new ScrubFinding(name + " has corrupt bytes and cannot be replaced: " + full.getMessage(), false));
        }
    }

    private DiskFile uncached(DiskFile file, LongConsumer bytesRead) {
        int block = parts.disk().block();
        if (window == null) {
            window = Blocks.allocate(WINDOW_BYTES, block);
        }
        return new UncachedFile(file, block, window, bytesRead);
    }
}
