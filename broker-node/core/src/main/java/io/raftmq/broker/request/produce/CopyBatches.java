package io.raftmq.broker.request.produce;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.DeniedOrigins;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatch;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.MetadataImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Adds the {@link DeniedOrigins} to a batch that a user sends to a group's retry or dead-letter topic. */
final class CopyBatches {
    private CopyBatches() {}

    /**
     * Returns the same batch if the sender may read all topics concerned.
     *
     * @throws InvalidRequestException if it is malformed, or grows too large
     */
    static CheckedBatch marked(CheckedBatch batch, @Nullable Principal sender, long topicUid, MetadataImage image) {
        String group = image.topic(topicUid)
                .map(topic -> SystemTopic.groupOf(topic.name()))
                .orElse(null);
        if (sender == null || sender.isNode() || group == null) {
            return batch;
        }
        UnaryOperator<MessageRecord> marker =
                DeniedOrigins.marker(Access.reads(sender, image), image.groups().get(group));
        try {
            List<MessageRecord> sent =
                    RecordBatch.read(batch.bytes().duplicate()).messages();
            return sent.stream().allMatch(copy -> marker.apply(copy).equals(copy))
                    ? batch
                    : CheckedBatch.check(rebuilt(batch.header(), sent, marker), BatchHeader.MAX_UNCOMPRESSED);
        } catch (MalformedException | IllegalArgumentException e) {
            throw new InvalidRequestException(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        }
    }

    private static ByteBuffer rebuilt(
            BatchHeader header, List<MessageRecord> sent, UnaryOperator<MessageRecord> marker) {
        RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT, header.totalBytes());
        try {
            for (MessageRecord copy : sent) {
                builder.append(marker.apply(copy));
                if (sent.size() > 1 && builder.bytes() > CheckedBatch.MAX_BYTES) {
                    throw new InvalidRequestException(
                            ErrorCode.MESSAGE_TOO_LARGE,
                            "the batch is too large for a retry or dead-letter topic: send fewer messages at once");
                }
            }
        } catch (RuntimeException e) {
            builder.release();
            throw e;
        }
        ByteBuf bytes = builder.buildUnstamped(header.codec());
        try {
            RecordBatchBuilder.stamp(bytes, header.producerId(), header.producerEpoch(), header.firstSequence());
            return ByteBuffer.wrap(ByteBufUtil.getBytes(bytes));
        } finally {
            bytes.release();
        }
    }
}
