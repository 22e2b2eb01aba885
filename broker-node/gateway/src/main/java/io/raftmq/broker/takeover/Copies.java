package io.raftmq.broker.takeover;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.raftmq.broker.access.DeniedOrigins;
import io.raftmq.broker.api.InflatedBodies;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.ids.MessageIds;
import io.raftmq.client.wire.proto.BatchRef;
import io.raftmq.store.GroupId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads and builds the copies of failed messages. */
final class Copies {

    private Copies() {}

    static List<StoredRecord> decode(List<BatchRef> batches, ByteBuffer payload) {
        List<StoredRecord> records = new ArrayList<>();
        StoredRecord.decode(batches, payload, records::add);
        return records;
    }

    static ByteBuffer batchOf(MessageRecord message) {
        int size = RecordBatchBuilder.sizeOf(message);
        ByteBuf batch;
        if (InflatedBodies.needCompression(size)) {
            batch = InflatedBodies.compress(message);
        } else {
            RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT, size);
            builder.append(message);
            batch = builder.buildUnstamped(BatchHeader.CODEC_NONE);
        }
        try {
            RecordBatchBuilder.stamp(batch, BatchHeader.NO_PRODUCER, 0, 0);
            return ByteBuffer.wrap(ByteBufUtil.getBytes(batch));
        } finally {
            batch.release();
        }
    }

    /** The message with other properties, and without a delay, a transaction or a time to live. */
    static MessageRecord plain(
            MessageRecord message, @Nullable String uniqueId, Map<String, String> properties, int failures) {
        return new MessageRecord(
                0,
                message.bornMs(),
                message.body(),
                message.tag(),
                message.keys(),
                message.messageGroup(),
                uniqueId,
                properties,
                message.flag(),
                message.bornHost(),
                MessageRecord.UNSET,
                0,
                0,
                null,
                failures,
                MessageRecord.UNSET);
    }

    /** Has the time, since positions are used again after a deletion or a recovery, and no topic uid, which a restore changes. */
    static String key(String topic, GroupId from, long position, long timeMs) {
        return topic + '/' + from.partition() + '/' + position + '/' + timeMs;
    }

    /** The properties for a node's copy of a message that the group read from that topic; a new, mutable map. */
    static Map<String, String> properties(String group, String topic, MessageRecord message, String transferKey) {
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        // A message in the group's own topics is a copy already, and keeps its origin.
        if (!group.equals(SystemTopic.groupOf(topic))) {
            properties.put(MessageFields.RETRY_TOPIC, TopicNames.toClient(topic));
            properties.remove(DeniedOrigins.PROPERTY);
        }
        MessageFields.setTransferKey(properties, transferKey);
        return properties;
    }

    /** The message id that RocketMQ clients see. */
    static String uniqueKey(GroupId partition, long offset, MessageRecord message) {
        return Objects.requireNonNullElse(
                message.uniqueId(), MessageIds.ofPlace(partition.topicUid(), partition.partition(), offset));
    }
}
