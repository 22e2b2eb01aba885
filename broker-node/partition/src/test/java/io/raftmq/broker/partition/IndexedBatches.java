package io.raftmq.broker.partition;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** Builds batches of messages that can be found by key. */
final class IndexedBatches {
    private IndexedBatches() {}

    static CheckedBatch of(int count, IntFunction<List<String>> keys) {
        return ofMessages(count, slot -> message(keys.apply(slot), Map.of(), MessageRecord.UNSET));
    }

    static CheckedBatch ofMessages(int count, IntFunction<MessageRecord> messages) {
        RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT, 32 * count);
        for (int slot = 0; slot < count; slot++) {
            builder.append(messages.apply(slot));
        }
        ByteBuf batch = builder.build(BatchHeader.CODEC_NONE);
        byte[] bytes = ByteBufUtil.getBytes(batch);
        batch.release();
        return CheckedBatch.check(ByteBuffer.wrap(bytes), 4 << 20);
    }

    static MessageRecord message(List<String> keys, Map<String, String> properties, long dueMs) {
        return new MessageRecord(
                0,
                1_000,
                new byte[0],
                null,
                keys,
                null,
                null,
                properties,
                0,
                null,
                dueMs,
                0,
                0,
                null,
                0,
                MessageRecord.UNSET);
    }
}
