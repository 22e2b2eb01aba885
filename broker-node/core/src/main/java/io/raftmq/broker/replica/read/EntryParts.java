package io.raftmq.broker.replica.read;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.ReferenceCounted;
import io.raftmq.broker.api.LentBuffer;
import io.raftmq.broker.api.SliceRegion;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.EntryLostException;
import io.raftmq.store.LentPayload;
import io.raftmq.store.LogSlice;
import io.raftmq.store.RaftGroup;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of batches. Those that memory still has are taken from there, and so are those whose entry the log lends. Of the
 * others in one log entry, one close behind the other, large ones go from file to socket; of small ones, whose system calls
 * would cost more than their copying, the stretch that holds them is read at once. Of a {@link Parcel} that names
 * its messages, only those go. Small entries are first tried together ({@link SmallBatches}).
 */
final class EntryParts {
    /** A batch of this size or more has a transfer of its own. */
    static final int TRANSFER_FROM = 16 << 10;

    /** Between batches of one entry that are read as one stretch lies no more than this. */
    private static final int GAP = 4 << 10;

    private EntryParts() {}

    /** Whether {@code next} lies so close behind {@code batch} that both are read as one stretch. */
    private static boolean follow(QueueEntry batch, QueueEntry next) {
        int gap = next.position() - batch.position() - batch.length();
        return next.raftIndex() == batch.raftIndex() && gap >= 0 && gap <= GAP;
    }

    /** One part for each parcel if memory has all their batches, else null. Never blocks. */
    static @Nullable List<ReferenceCounted> recent(List<Parcel> parcels, RaftGroup group) {
        List<ByteBuffer> batches = new ArrayList<>(parcels.size());
        for (Parcel parcel : parcels) {
            ByteBuffer bytes = recent(parcel.batch(), group);
            if (bytes == null || (parcel.slots() != null && !isIntact(bytes))) {
                return null;
            }
            batches.add(bytes);
        }
        List<ReferenceCounted> parts = new ArrayList<>(parcels.size());
        try {
            for (int i = 0; i < parcels.size(); i++) {
                ByteBuf excerpt = parcels.get(i).excerpt(batches.get(i));
                parts.add(excerpt != null ? excerpt : Unpooled.wrappedBuffer(batches.get(i)));
            }
            return parts;
        } catch (OutOfMemoryError e) { // a reader's thread tries again, and tells who asked if it fails too
            parts.forEach(ReferenceCounted::release);
            return null;
        }
    }

    /** The batch, read-only, if memory has it. What lies beyond its entry is left to the log to complain of. */
    static @Nullable ByteBuffer recent(QueueEntry batch, RaftGroup group) {
        ByteBuffer entry = group.recent(batch.raftIndex()).orElse(null);
        return entry == null || batch.position() > entry.remaining() - batch.length()
                ? null
                : entry.slice(entry.position() + batch.position(), batch.length());
    }

    /**
     * Adds one part for each parcel, from the log.
     *
     * @param mayCopy asked anew for each read; false: each batch goes whole, by a transfer of its own, and takes no memory until it leaves
     */
    static void addStored(List<Parcel> parcels, RaftGroup group, List<ReferenceCounted> parts, BooleanSupplier mayCopy)
            throws IOException {
        ByteBuf[] gathered = new ByteBuf[parcels.size()];
        try {
            // Without copies, this still brings the batches into the page cache together.
            SmallBatches.read(parcels.stream().map(Parcel::batch).toList(), group, (batch, i) -> {
                if (mayCopy.getAsBoolean() && (parcels.get(i).slots() == null || isIntact(batch))) {
                    gathered[i] = excerptOrCopy(parcels.get(i), batch);
                }
            });
            int next = 0;
            for (int i = 0; i < gathered.length; i++) {
                if (gathered[i] != null) {
                    if (next < i) {
                        addSingly(parcels.subList(next, i), group, parts, mayCopy);
                    }
                    parts.add(gathered[i].retain());
                    next = i + 1;
                }
            }
            addSingly(parcels.subList(next, parcels.size()), group, parts, mayCopy);
        } finally {
            for (ByteBuf part : gathered) {
                ReferenceCountUtil.release(part);
            }
        }
    }

    static ByteBuf excerptOrCopy(Parcel parcel, ByteBuffer batch) {
        ByteBuf excerpt = parcel.excerpt(batch.duplicate());
        return excerpt != null
                ? excerpt
                : PooledByteBufAllocator.DEFAULT.directBuffer(batch.remaining()).writeBytes(batch);
    }

    private static void addSingly(
            List<Parcel> parcels, RaftGroup group, List<ReferenceCounted> parts, BooleanSupplier mayCopy)
            throws IOException {
        List<QueueEntry> stretch = new ArrayList<>();
        for (Parcel parcel : parcels) {
            boolean cut = parcel.slots() != null && mayCopy.getAsBoolean();
            if (!stretch.isEmpty() && (cut || !follow(stretch.get(stretch.size() - 1), parcel.batch()))) {
                add(stretch, group, parts, mayCopy.getAsBoolean());
                stretch.clear();
            }
            if (cut) {
                parts.add(excerptOrAll(parcel, group));
            } else {
                stretch.add(parcel.batch());
            }
        }
        if (!stretch.isEmpty()) {
            add(stretch, group, parts, mayCopy.getAsBoolean());
        }
    }

    private static ByteBuf excerptOrAll(Parcel parcel, RaftGroup group) throws IOException {
        List<ReferenceCounted> lent = new ArrayList<>(1);
        ByteBuf batch = !parcel.nibbled() && addBorrowed(List.of(parcel.batch()), group, lent)
                ? intact(parcel.batch(), (ByteBuf) lent.get(0))
                : intactCopy(parcel.batch(), group);
        try {
            ByteBuf excerpt = parcel.excerpt(batch.nioBuffer());
            return excerpt != null ? excerpt : batch.retain();
        } finally {
            batch.release();
        }
    }

    /**
     * A batch from its segment, the caller's to release.
     *
     * @throws DamagedEntryException if it does not match its own CRC
     */
    static ByteBuf intactCopy(QueueEntry batch, RaftGroup group) throws IOException {
        return intact(batch, stretch(batch.raftIndex(), batch.position(), batch.length(), group));
    }

    private static ByteBuf intact(QueueEntry batch, ByteBuf bytes) {
        if (!isIntact(bytes.nioBuffer())) {
            bytes.release();
            throw new DamagedEntryException("entry " + batch.raftIndex() + " has changed since it was checked");
        }
        return bytes;
    }

    /** Adds batches that {@link #follow} each other, whole. */
    static void add(List<QueueEntry> batches, RaftGroup group, List<ReferenceCounted> parts, boolean mayCopy)
            throws IOException {
        long bytes = batches.stream().mapToLong(QueueEntry::length).sum();
        if (mayCopy && bytes >= TRANSFER_FROM && addBorrowed(batches, group, parts)) {
            return;
        }
        if (!mayCopy || bytes / batches.size() >= TRANSFER_FROM) {
            for (QueueEntry batch : batches) {
                parts.add(region(batch, group.slice(batch.raftIndex())));
            }
        } else {
            copy(batches, group, parts);
        }
    }

    /** False if the log does not lend their entry. */
    private static boolean addBorrowed(List<QueueEntry> batches, RaftGroup group, List<ReferenceCounted> parts) {
        LentPayload payload = group.borrow(batches.get(0).raftIndex()).orElse(null);
        if (payload == null) {
            return false;
        }
        ByteBuf entry = new LentBuffer(payload);
        try {
            for (QueueEntry batch : batches) {
                parts.add(entry.slice(batch.position(), batch.length()).retain());
            }
            return true;
        } finally {
            entry.release();
        }
    }

    /** A copy of one batch's bytes, checked against its CRC; empty if its entry was given up. */
    static ByteBuffer read(Body body, RaftGroup group) throws IOException {
        if (body.position() >= QueueEntry.LOST_POSITION) {
            return ByteBuffer.allocate(0);
        }
        ByteBuffer batch = ByteBuffer.allocate(body.length());
        try (LogSlice slice = group.slice(body.raftIndex())) {
            if (body.position() > slice.length() - body.length()) {
                throw new MalformedException("entry " + body.raftIndex() + " ends before the batch does");
            }
            long from = slice.position() + body.position();
            while (batch.hasRemaining()) {
                if (slice.channel().read(batch, from + batch.position()) < 0) {
                    throw new EOFException("the segment ends within entry " + body.raftIndex());
                }
            }
        } catch (EntryLostException e) {
            return ByteBuffer.allocate(0);
        }
        batch.flip();
        if (!isIntact(batch)) {
            throw new MalformedException("entry " + body.raftIndex() + " does not contain the expected batch");
        }
        return batch;
    }

    /** Whether the buffer holds one whole batch, as its producer sent it. */
    static boolean isIntact(ByteBuffer batch) {
        try {
            BatchHeader header = BatchHeader.read(batch, 0);
            return header.totalBytes() == batch.limit() && header.crcMatches(batch, 0);
        } catch (MalformedException noBatch) {
            return false;
        }
    }

    private static SliceRegion region(QueueEntry batch, LogSlice slice) throws IOException {
        SliceRegion region = part(batch, slice);
        try {
            slice.load(batch.position(), batch.length());
            return region;
        } catch (IOException e) {
            region.release();
            throw e;
        }
    }

    private static SliceRegion part(QueueEntry batch, LogSlice slice) {
        try {
            return new SliceRegion(slice, batch.position(), batch.length());
        } catch (IllegalArgumentException e) {
            slice.close();
            throw new IllegalStateException("the queue refers to bytes beyond entry " + batch.raftIndex(), e);
        }
    }

    private static void copy(List<QueueEntry> batches, RaftGroup group, List<ReferenceCounted> parts)
            throws IOException {
        QueueEntry first = batches.get(0);
        QueueEntry last = batches.get(batches.size() - 1);
        int start = first.position();
        ByteBuf stretch = stretch(first.raftIndex(), start, last.position() + last.length() - start, group);
        try {
            for (QueueEntry batch : batches) {
                parts.add(stretch.retainedSlice(batch.position() - start, batch.length()));
            }
        } finally {
            stretch.release();
        }
    }

    /** Bytes of an entry's payload, the caller's to release. */
    private static ByteBuf stretch(long raftIndex, int start, int length, RaftGroup group) throws IOException {
        ByteBuf bytes = PooledByteBufAllocator.DEFAULT.directBuffer(length);
        try (LogSlice slice = group.slice(raftIndex)) {
            while (bytes.readableBytes() < length) {
                int at = bytes.readableBytes();
                if (bytes.writeBytes(slice.channel(), slice.position() + start + at, length - at) < 0) {
                    throw new EOFException("the segment ends within entry " + raftIndex);
                }
            }
            return bytes.retain();
        } finally {
            bytes.release();
        }
    }
}
