package io.raftmq.broker.replica.read;

import io.netty.util.ReferenceCounted;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.replica.archive.CachedRange;
import io.raftmq.broker.replica.archive.CachedRangeReader;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.EntryLostException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The archived batches of one read, from ranges that are cached already. If the cached copy is unreadable, it is discarded and
 * {@link EntryGoneException} is thrown, so that a retry fetches it again. One thread at a time.
 */
final class ArchivedBatches implements AutoCloseable {
    /** For a partition without an archive. Shared, and never changed. */
    static final ArchivedBatches NONE = new ArchivedBatches(new PinnedRanges());

    private static final Logger LOG = LoggerFactory.getLogger(ArchivedBatches.class);

    private final PinnedRanges ranges;
    private @Nullable CachedRangeReader open;

    ArchivedBatches(PinnedRanges ranges) {
        this.ranges = ranges;
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    boolean contains(long raftIndex) {
        return ranges.find(raftIndex) != null;
    }

    boolean isLost(long raftIndex) {
        return rangeOf(raftIndex).lost().contains(raftIndex);
    }

    /** A part of a response. Without {@code mayCopy} it takes no memory besides the cache. */
    ReferenceCounted part(Parcel parcel, boolean mayCopy) {
        QueueEntry batch = parcel.batch();
        try {
            CachedRangeReader reader = readerOf(batch.raftIndex());
            boolean small = parcel.slots() != null || batch.length() < EntryParts.TRANSFER_FROM;
            if (mayCopy && (small || reader.isSpaceScarce())) {
                return EntryParts.excerptOrCopy(parcel, read(batch));
            }
            if (!reader.isFresh()) {
                read(batch);
            }
            return reader.slice(batch.raftIndex(), batch.position(), batch.length());
        } catch (IOException e) {
            throw discard(batch.raftIndex(), e);
        }
    }

    /** The batch, checked against its CRC, and valid until the next call. */
    ByteBuffer read(QueueEntry batch) {
        return read(batch.raftIndex(), batch.position(), batch.length());
    }

    /** As {@link EntryParts#read}. */
    ByteBuffer copy(Body body) {
        return body.position() >= QueueEntry.LOST_POSITION || isLost(body.raftIndex())
                ? ByteBuffer.allocate(0)
                : ByteBuffer.allocate(body.length())
                        .put(read(body.raftIndex(), body.position(), body.length()))
                        .flip();
    }

    private ByteBuffer read(long raftIndex, int position, int length) {
        try {
            ByteBuffer batch = readerOf(raftIndex).read(raftIndex, position, length);
            if (!EntryParts.isIntact(batch)) {
                throw new IOException("a batch fails its CRC");
            }
            return batch;
        } catch (IOException e) {
            throw discard(raftIndex, e);
        }
    }

    private CachedRangeReader readerOf(long raftIndex) throws IOException {
        if (isLost(raftIndex)) {
            throw new EntryLostException("entry " + raftIndex + " was given up");
        }
        CachedRange range = rangeOf(raftIndex);
        if (open == null || open.range() != range) {
            closeReader();
            open = new CachedRangeReader(range);
        }
        return open;
    }

    private CachedRange rangeOf(long raftIndex) {
        return Objects.requireNonNull(ranges.find(raftIndex));
    }

    private EntryGoneException discard(long raftIndex, IOException why) {
        LOG.warn("discarding the cached copy of archived entry {}: {}", raftIndex, why.toString());
        rangeOf(raftIndex).discard();
        return new EntryGoneException("entry " + raftIndex + " is no longer cached");
    }

    private void closeReader() {
        CachedRangeReader reader = open;
        open = null;
        if (reader != null) {
            reader.close();
        }
    }

    @Override
    public void close() {
        if (!isEmpty()) {
            ranges.release();
            closeReader();
        }
    }
}
