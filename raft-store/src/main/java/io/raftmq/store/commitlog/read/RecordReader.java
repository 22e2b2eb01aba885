package io.raftmq.store.commitlog.read;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.DirectReadStats;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.GroupId;
import io.raftmq.store.LentPayload;
import io.raftmq.store.LogSlice;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.commitlog.disk.FileRange;
import io.raftmq.store.commitlog.index.EntryPlace;
import io.raftmq.store.commitlog.index.GroupIndex;
import io.raftmq.store.commitlog.read.ReadMemory.Loan;
import io.raftmq.store.commitlog.segment.Checksums;
import io.raftmq.store.commitlog.segment.EntryTable;
import io.raftmq.store.commitlog.segment.KindCode;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.Sealer;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.Sidecar;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** Reads entries by position and verifies them. Thread-safe. */
public final class RecordReader {
    /** Up to here header and payload are read at once, on the place's word for the length. */
    private static final int READ_AT_ONCE = 64 << 10;

    /**
     * What was checked are pages in the kernel's cache. Later they may come from the disk again, and damage that only the consumer
     * finds would never be repaired.
     */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Sealer sealer;
    private final Executor background;
    private final DirectReads direct;
    private final RecentPlaces checked = new RecentPlaces(CHECK_NANOS, System::nanoTime);
    private volatile Consumer<CorruptEntry> onCorruption = entry -> {};

    /** @param block {@link io.raftmq.store.commitlog.disk.Disk#block} */
    public RecordReader(Sealer sealer, Executor background, int block) {
        this.direct = new DirectReads(block, System::nanoTime);
        this.sealer = sealer;
        this.background = background;
    }

    public void onCorruption(Consumer<CorruptEntry> listener) {
        onCorruption = listener;
    }

    /** The entry's record header, whatever the state of its payload; null if it is corrupt, or the entry is gone. */
    public @Nullable RecordHeader header(GroupIndex index, long entry) {
        return peek(index, entry, Spot::header);
    }

    /** The payload's length by the index alone, not verified; -1 if the entry cannot be found. */
    public int length(GroupIndex index, long entry) {
        return Objects.requireNonNullElse(peek(index, entry, Spot::length), -1);
    }

    /** The entry's payload as it is on the disk; null if it cannot be found. */
    public @Nullable ByteBuffer unverified(GroupIndex index, long entry) {
        return peek(index, entry, spot -> spot.read(RecordHeader.BYTES, spot.length()));
    }

    private <T> @Nullable T peek(GroupIndex index, long entry, Reading<T> reading) {
        try {
            EntryPlace place = hold(index, entry);
            try {
                return load(index.group(), place, reading);
            } finally {
                place.segment().release();
            }
        } catch (IOException | EntryGoneException e) {
            return null;
        }
    }

    public LogRecord read(GroupIndex index, long entry) {
        return find(index, entry, RecordReader::record);
    }

    public LogSlice slice(GroupIndex index, long entry) {
        return find(index, entry, this::checkedSlice);
    }

    /** Null also for whatever goes wrong: the reader turns to {@link #slice}, which mends or tells of it. */
    public @Nullable LentPayload borrow(GroupIndex index, long entry) {
        EntryPlace place = hold(index, entry);
        try {
            return load(index.group(), place, this::lent);
        } catch (IOException notThisWay) {
            return null;
        } finally {
            place.segment().release();
        }
    }

    /** See {@link io.raftmq.store.RaftGroup#readTogether}. */
    public void readTogether(GroupIndex index, long[] entries, ObjIntConsumer<ByteBuffer> sink) {
        new GatheredRead(index, checked, sink).run(entries);
    }

    public DirectReadStats directReads() {
        return direct.stats();
    }

    private @Nullable LentPayload lent(Spot spot) {
        Loan loan = checked.contains(spot.position())
                ? null
                : direct.read(spot.segment(), spot.offset(), RecordHeader.BYTES + spot.length());
        if (loan == null) {
            return null;
        }
        ByteBuffer header = loan.bytes();
        loan.narrow(RecordHeader.BYTES, spot.length());
        if (spot.isIntact(header, loan.bytes())) {
            return loan;
        }
        loan.close();
        return null;
    }

    private static @Nullable LogRecord record(Spot spot) throws IOException {
        boolean small = spot.length() <= READ_AT_ONCE;
        ByteBuffer bytes = spot.read(0, RecordHeader.BYTES + (small ? spot.length() : 0));
        RecordHeader header = spot.headerIn(bytes);
        LogRecord.Kind kind = header == null ? null : KindCode.kind(header.kind());
        if (header == null || kind == null) {
            return null;
        }
        ByteBuffer payload =
                small ? bytes.slice(RecordHeader.BYTES, spot.length()) : spot.read(RecordHeader.BYTES, spot.length());
        return Checksums.of(payload) == header.payloadCrc()
                ? new LogRecord(kind, header.index(), header.term(), payload.asReadOnlyBuffer())
                : null;
    }

    private @Nullable LogSlice checkedSlice(Spot spot) throws IOException {
        long position = spot.position();
        boolean known = checked.contains(position);
        // A sidecar's places have no checksum: a wrong one may be that of another record, which was checked.
        boolean intact = known ? !spot.entry().isInSidecar() || spot.header() != null : isIntact(spot);
        if (!intact || !spot.segment().hold()) {
            return null;
        }
        if (!known) {
            checked.add(position);
        }
        return new HeldSlice(spot.segment(), spot.offset() + RecordHeader.BYTES, spot.length(), !known);
    }

    private static boolean isIntact(Spot spot) throws IOException {
        if (spot.length() <= READ_AT_ONCE) {
            return record(spot) != null;
        }
        // What lies behind it is mostly other groups', and the kernel would read ahead into that.
        spot.segment().file().willNeed(List.of(new FileRange(spot.offset(), RecordHeader.BYTES + spot.length())));
        RecordHeader header = spot.header();
        return header != null && KindCode.kind(header.kind()) != null && spot.payloadCrc() == header.payloadCrc();
    }

    private <T> T find(GroupIndex index, long entry, Reading<T> reading) {
        EntryPlace place = hold(index, entry);
        Segment segment = place.segment();
        T found;
        try {
            found = load(index.group(), place, reading);
            // An intact header at the place shows that the index file is right.
            if (found == null
                    && place.isInSidecar()
                    && load(index.group(), place, Spot::header) == null
                    && repaired(segment)) {
                found = load(index.group(), place, reading);
            }
        } catch (IOException e) {
            // As bad as damage for this entry, and nothing to the others.
            DamagedEntryException lost = new DamagedEntryException(name(index, entry) + " cannot be read from "
                    + Segment.name(segment.start()) + ": " + e.getMessage());
            lost.initCause(e);
            onCorruption.accept(new CorruptEntry(index.group(), entry, place.term()));
            throw lost;
        } finally {
            segment.release();
        }
        if (found == null) {
            onCorruption.accept(new CorruptEntry(index.group(), entry, place.term()));
            throw new DamagedEntryException(name(index, entry) + " is damaged in " + Segment.name(segment.start()));
        }
        return found;
    }

    private EntryPlace hold(GroupIndex index, long entry) {
        while (true) {
            EntryPlace place = index.find(entry);
            if (place == null) {
                throw new EntryGoneException(name(index, entry) + " is not in the log");
            }
            if (place.segment().hold()) {
                return place;
            }
        }
    }

    private static <T> @Nullable T load(GroupId group, EntryPlace entry, Reading<T> reading) throws IOException {
        Segment segment = entry.segment();
        long place = entry.isInSidecar() ? inSidecar(segment, entry.ordinal()) : entry.place();
        Spot spot = Spot.at(group, entry, place);
        return spot == null ? null : reading.at(spot);
    }

    private static long inSidecar(Segment segment, int ordinal) {
        Sidecar sidecar = segment.sidecar();
        try {
            return sidecar == null ? EntryTable.LOST : sidecar.place(ordinal);
        } catch (IOException unreadable) {
            return EntryTable.LOST;
        }
    }

    /** A place from a sidecar led nowhere: the sidecar may be damaged and not the record. Tried once a segment. */
    private boolean repaired(Segment segment) {
        return segment.repaired(() -> CompletableFuture.supplyAsync(() -> sealer.repair(segment), background))
                .join();
    }

    private static String name(GroupIndex index, long entry) {
        return index.group() + ": entry " + entry;
    }

    /** What is made of an entry while its segment is held. */
    private interface Reading<T> {

        /** Null if the entry does not lie there, or is damaged. */
        @Nullable
        T at(Spot spot) throws IOException;
    }
}
