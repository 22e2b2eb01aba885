package io.raftmq.broker.gateway.grpc.codec;

import com.google.protobuf.UnsafeByteOperations;
import io.raftmq.broker.gateway.common.RocketMqProperty;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.grpc.proto.DeadLetterQueue;
import io.raftmq.broker.gateway.grpc.proto.Digest;
import io.raftmq.broker.gateway.grpc.proto.DigestType;
import io.raftmq.broker.gateway.grpc.proto.Encoding;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.MessageType;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import io.raftmq.broker.gateway.grpc.proto.SystemProperties;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.MessageKeys;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.ids.MessageIds;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;

/** Turns stored records into the messages that clients receive. Not thread-safe. */
public final class DeliveredMessages {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final Resource topic;
    private final long topicUid;
    private final int partition;
    private final MessageDigest md5;

    public DeliveredMessages(Resource topic, long topicUid, int partition) {
        this.topic = topic;
        this.topicUid = topicUid;
        this.partition = partition;
        try {
            this.md5 = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The system properties, to which a receive adds those of its lease. */
    public SystemProperties.Builder describe(StoredRecord stored) {
        MessageRecord record = stored.message();
        String id = record.uniqueId();
        SystemProperties.Builder system = SystemProperties.newBuilder()
                .setMessageId(id != null ? id : MessageIds.ofPlace(topicUid, partition, stored.offset()))
                .addAllKeys(MessageKeys.of(record))
                // The clients disagree on how a CRC32 is written, but all accept this.
                .setBodyDigest(Digest.newBuilder()
                        .setType(DigestType.MD5)
                        .setChecksum(HEX.formatHex(md5.digest(record.body()))))
                .setBodyEncoding(Encoding.IDENTITY)
                .setMessageType(type(record))
                .setBornTimestamp(ProtoTimes.timestamp(record.bornMs()))
                .setBornHost(Objects.requireNonNullElse(record.bornHost(), ""))
                .setStoreTimestamp(ProtoTimes.timestamp(stored.storeTimeMs()))
                .setQueueId(partition)
                .setQueueOffset(stored.offset());
        if (record.tag() != null) {
            system.setTag(record.tag());
        }
        if (record.messageGroup() != null) {
            system.setMessageGroup(record.messageGroup());
        }
        if (record.deliverAtMs() != MessageRecord.UNSET) {
            system.setDeliveryTimestamp(ProtoTimes.timestamp(record.deliverAtMs()));
        }
        if (record.priority() > 0) {
            system.setPriority(record.priority());
        }
        if (!record.properties().isEmpty()) {
            addFields(record.properties(), system);
        }
        return system;
    }

    /** The fields that RocketMQ's proxy reads from properties, which classic and migrated messages can have. */
    private static void addFields(Map<String, String> properties, SystemProperties.Builder system) {
        String trace = properties.getOrDefault(
                SentMessages.TRACE_PARENT, properties.get(RocketMqProperty.TRACE_CONTEXT.key()));
        if (trace != null) {
            system.setTraceContext(trace);
        }
        String bornHost = properties.getOrDefault(RocketMqProperty.BORN_HOST.key(), "");
        if (!bornHost.isBlank()) {
            system.setBornHost(bornHost);
        }
        // A response is sorted by priority, which must not reorder a message group.
        int priority = RocketMqProperty.priority(properties);
        if (priority >= 0 && !system.hasPriority() && !system.hasMessageGroup()) {
            system.setPriority(priority);
        }
        long dueMs = RocketMqProperty.number(properties.get(RocketMqProperty.TIMER_DUE.key()));
        if (dueMs > 0 && !system.hasDeliveryTimestamp() && dueMs <= ProtoTimes.millis(system.getStoreTimestamp())) {
            system.setDeliveryTimestamp(ProtoTimes.timestamp(dueMs));
        }
        String originTopic = properties.get(RocketMqProperty.DEAD_LETTER_TOPIC.key());
        String originId = properties.get(RocketMqProperty.DEAD_LETTER_ID.key());
        if (originTopic != null && originId != null) {
            system.setDeadLetterQueue(
                    DeadLetterQueue.newBuilder().setTopic(originTopic).setMessageId(originId));
        }
    }

    public Message message(MessageRecord record, SystemProperties.Builder system) {
        Message.Builder message = Message.newBuilder()
                .setTopic(topic)
                .putAllUserProperties(record.properties())
                .setSystemProperties(system)
                .setBody(UnsafeByteOperations.unsafeWrap(record.body()));
        if (system.getKeysCount() > record.keys().size()) {
            message.removeUserProperties(MessageKeys.PROPERTY);
        }
        if (system.hasPriority()) {
            message.removeUserProperties(RocketMqProperty.PRIORITY.key());
        }
        if (system.hasLiteTopic()) {
            message.removeUserProperties(LiteTopics.PROPERTY);
        }
        return message.build();
    }

    /** Never PRIORITY, which older clients do not know. */
    private static MessageType type(MessageRecord record) {
        return switch (BatchKind.of(record)) {
            case HALF -> MessageType.TRANSACTION;
            case TIMED -> MessageType.DELAY;
            case NORMAL -> record.messageGroup() == null ? MessageType.NORMAL : MessageType.FIFO;
        };
    }
}
