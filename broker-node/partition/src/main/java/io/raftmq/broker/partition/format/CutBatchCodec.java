package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.format.PartitionRecord.CutBatch;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchTraits;
import io.raftmq.client.wire.MalformedException;
import java.nio.ByteBuffer;

/** The body of a {@link CutBatch}: the offset, then the queue entry and its traits as the state stores them, each after its length. */
final class CutBatchCodec {
    private CutBatchCodec() {}

    static void write(CutBatch record, ByteSink to) {
        byte[] entry = StateValues.queueEntry(record.rest());
        byte[] traits = record.traits().encode();
        to.varint(record.rest().baseOffset());
        to.varint(entry.length).raw(ByteBuffer.wrap(entry));
        to.varint(traits.length).raw(ByteBuffer.wrap(traits));
    }

    static CutBatch read(ByteSource from) {
        long offset = from.varint();
        byte[] entry = new byte[from.varint(0, from.left())];
        from.raw(entry.length).get(entry);
        QueueEntry rest = StateValues.queueEntry(offset, entry);
        ByteBuffer traits = from.raw(from.varint(0, from.left()));
        if (rest.count() > BatchHeader.MAX_COUNT) {
            throw new UnreadableEntryException("a batch of " + rest.count() + " messages");
        }
        try {
            return new CutBatch(rest, BatchTraits.decode(traits, rest.hasTraits() ? rest.count() : 0));
        } catch (MalformedException e) {
            throw new UnreadableEntryException("the message attributes of offset " + offset, e);
        }
    }
}
