package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.format.DedupeRecord.StoreKeyed;
import io.raftmq.broker.partition.model.held.BodyId;
import io.raftmq.meta.record.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.function.IntSupplier;

/** An entry being filled; see {@link EntryFormat}. */
public final class EntryBuilder {
    private static final int FIRST_CAPACITY = 256;
    private static final int LARGEST_HEAD = 6;

    private final ByteSink entry;
    private final ByteSink body = new ByteSink(64);
    private final long groupTimeMs;
    private final IntSupplier featureLevel;
    private int records;

    /** For a cluster at the highest feature level. */
    public EntryBuilder(long ordinal, long groupTimeMs, int expectedBytes) {
        this(ordinal, groupTimeMs, expectedBytes, () -> FeatureLevel.SUPPORTED);
    }

    /** Takes only the records that the cluster's {@code featureLevel} allows, since an older node could not replay the others. */
    public EntryBuilder(long ordinal, long groupTimeMs, int expectedBytes, IntSupplier featureLevel) {
        this.featureLevel = featureLevel;
        this.groupTimeMs = groupTimeMs;
        entry = new ByteSink(Math.max(FIRST_CAPACITY, EntryFormat.HEADER_SIZE + LARGEST_HEAD + expectedBytes));
        entry.u8(EntryFormat.VERSION).u8(0).u8(0).u8(0).i64(ordinal).i64(groupTimeMs);
    }

    public long groupTimeMs() {
        return groupTimeMs;
    }

    public int size() {
        return entry.size();
    }

    /** Whether up to four records with bodies of {@code bytes} together may join without passing {@code targetBytes}. */
    public boolean hasRoom(int bytes, int targetBytes) {
        return records == 0
                || (records < EntryFormat.MAX_RECORDS - 8 && (long) entry.size() + LARGEST_HEAD + bytes <= targetBytes);
    }

    public void addBatch(ByteBuffer batch) {
        entry.varint(batch.remaining()).u8(RecordType.STORE_BATCH).raw(batch);
        records++;
    }

    /** A batch, and behind it what was found for its messages. */
    public void addKeyed(StoreKeyed record, ByteBuffer batch) {
        body.reset();
        DedupeCodec.tail(record, body);
        entry.varint(batch.remaining() + body.size())
                .u8(RecordType.STORE_KEYED)
                .raw(batch)
                .raw(body);
        records++;
    }

    public void add(PartitionRecord record) {
        body.reset();
        int type = RecordCodec.write(record, body);
        int needed = RecordType.featureLevel(type);
        if (needed > FeatureLevel.FIRST && needed > featureLevel.getAsInt()) {
            throw new IllegalStateException(record.getClass().getSimpleName() + " needs feature level " + needed
                    + ", and the cluster is at " + featureLevel.getAsInt());
        }
        entry.varint(body.size()).u8(type).raw(body);
        records++;
    }

    /** Adds a body's bytes once more; answers where in the record's body they begin. */
    public int addCarry(BodyId id, ByteBuffer batch) {
        body.reset();
        int at = HeldCodec.writeCarry(id, batch, body);
        entry.varint(body.size()).u8(RecordType.CARRY).raw(body);
        records++;
        return at;
    }

    public ByteBuffer build() {
        entry.setI16(EntryFormat.COUNT_AT, records);
        return entry.toBuffer();
    }
}
