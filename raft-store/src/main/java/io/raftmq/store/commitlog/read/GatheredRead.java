package io.raftmq.store.commitlog.read;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.raftmq.store.commitlog.disk.FileRange;
import io.raftmq.store.commitlog.index.EntryPlace;
import io.raftmq.store.commitlog.index.GroupIndex;
import io.raftmq.store.commitlog.segment.EntryTable;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.Sidecar;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;

/**
 * One read of many small data entries of a group. All ranges of a segment are announced to the kernel before the first is read, so the
 * disk serves them in parallel. An entry that cannot be read this way is skipped: {@link RecordReader#slice} reports the reason.
 */
final class GatheredRead {
    private static final int MAX_RECORD_BYTES = DirectReads.LEAST_BYTES;

    /** From this size on, a slice of an entry that was verified recently is cheaper than another copy. */
    private static final int SLICE_FROM = 16 << 10;

    /** A gap up to this many times a record's size is read too: one long disk request costs less than many short ones. */
    private static final int GAP_FACTOR = 16;

    private static final int PAGE = 4 << 10;
    private static final int MAX_GAP = 128 << 10;

    private final GroupIndex index;
    private final RecentPlaces checked;
    private final ObjIntConsumer<ByteBuffer> sink;

    /** @param number its position in the request */
    private record Wanted(int number, Spot spot) {}

    GatheredRead(GroupIndex index, RecentPlaces checked, ObjIntConsumer<ByteBuffer> sink) {
        this.index = index;
        this.checked = checked;
        this.sink = sink;
    }

    void run(long[] entries) {
        List<EntryPlace> inSegment = new ArrayList<>(entries.length);
        for (int i = 0; i <= entries.length; i++) {
            EntryPlace place = i < entries.length ? index.find(entries[i]) : null;
            if (!inSegment.isEmpty()
                    && (place == null || place.segment() != inSegment.get(0).segment())) {
                readSegment(inSegment, i - inSegment.size());
                inSegment.clear();
            }
            if (place != null) {
                inSegment.add(place);
            }
        }
    }

    private void readSegment(List<EntryPlace> entries, int firstNumber) {
        Segment segment = entries.get(0).segment();
        if (!segment.hold()) {
            return;
        }
        try {
            List<Wanted> wanted = locate(segment, entries, firstNumber);
            if (wanted.size() > 1) {
                segment.file().willNeed(ranges(wanted));
                read(segment, wanted);
            }
        } catch (IOException unreadable) {
            // The caller reads the remaining entries one by one, which finds and reports the unreadable one.
        } finally {
            segment.release();
        }
    }

    private List<Wanted> locate(Segment segment, List<EntryPlace> entries, int firstNumber) throws IOException {
        Sidecar sidecar = segment.sidecar();
        Sidecar.Places places = sidecar == null ? null : sidecar.places();
        List<Wanted> wanted = new ArrayList<>(entries.size());
        for (int i = 0; i < entries.size(); i++) {
            EntryPlace entry = entries.get(i);
            long place = entry.place();
            if (entry.isInSidecar()) {
                place = places == null ? EntryTable.LOST : places.get(entry.ordinal());
            }
            Spot spot = Spot.at(index.group(), entry, place);
            if (spot != null
                    && spot.length() < MAX_RECORD_BYTES - RecordHeader.BYTES
                    && (spot.length() < SLICE_FROM || !checked.contains(spot.position()))) {
                wanted.add(new Wanted(firstNumber + i, spot));
            }
        }
        return wanted;
    }

    private static List<FileRange> ranges(List<Wanted> wanted) {
        List<FileRange> ranges = new ArrayList<>();
        long start = wanted.get(0).spot.offset();
        long end = start;
        for (Wanted next : wanted) {
            Spot spot = next.spot;
            long gap = spot.offset() - end;
            if (gap < 0 || gap > Math.min(MAX_GAP, PAGE + GAP_FACTOR * spot.length())) {
                ranges.add(new FileRange(start, (int) (end - start)));
                start = spot.offset();
            }
            end = spot.end();
        }
        ranges.add(new FileRange(start, (int) (end - start)));
        return ranges;
    }

    private void read(Segment segment, List<Wanted> wanted) throws IOException {
        ByteBuf memory = PooledByteBufAllocator.DEFAULT.directBuffer(MAX_RECORD_BYTES);
        try {
            ByteBuffer buffer = memory.nioBuffer(0, MAX_RECORD_BYTES).slice();
            for (int next = 0; next < wanted.size(); ) {
                int last = lastAdjacent(wanted, next);
                long start = wanted.get(next).spot.offset();
                segment.read(buffer.clear().limit((int) (wanted.get(last).spot.end() - start)), start);
                while (next <= last) {
                    deliver(wanted.get(next++), buffer, start);
                }
            }
        } finally {
            memory.release();
        }
    }

    /** The last record that shares a system call with the first. */
    private static int lastAdjacent(List<Wanted> wanted, int first) {
        long limit = wanted.get(first).spot.offset() + MAX_RECORD_BYTES;
        int last = first;
        while (last + 1 < wanted.size()) {
            Spot next = wanted.get(last + 1).spot;
            long gap = next.offset() - wanted.get(last).spot.end();
            if (gap < 0 || gap > PAGE || next.end() > limit) {
                break;
            }
            last++;
        }
        return last;
    }

    private void deliver(Wanted wanted, ByteBuffer buffer, long bufferOffset) {
        Spot spot = wanted.spot;
        int at = (int) (spot.offset() - bufferOffset);
        ByteBuffer payload = buffer.slice(at + RecordHeader.BYTES, spot.length());
        if (spot.isIntactData(buffer.slice(at, RecordHeader.BYTES), payload)) {
            if (spot.length() >= SLICE_FROM) {
                checked.add(spot.position());
            }
            sink.accept(payload, wanted.number);
        }
    }
}
