package io.raftmq.broker.tool.salvage;

import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageView;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.store.GroupId;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A message of the old history that the cluster may lack.
 *
 * @param id in the old history
 * @param fingerprint the same on all old replicas, whether the message still waits there or is in the queue
 * @param dueMs of a pending timer; otherwise 0
 * @param producerGroup of an open transaction; otherwise empty
 */
record Stranded(
        Kind kind,
        MessageId id,
        String fingerprint,
        MessageRecord message,
        long storeTimeMs,
        long dueMs,
        String producerGroup) {
    /** The property in which a copy carries its fingerprint. */
    static final String PROPERTY = "raftmq.salvage-id";

    static final int FINGERPRINT_BYTES = 16;

    enum Kind {
        MESSAGE,
        TIMER,
        /** An open transaction that was not copied. */
        TRANSACTION,
        /** The cluster got the half message, but not its commit. */
        COMMIT
    }

    /** The content tells apart what two leaders wrote at one index. It is stored, so it must never change. */
    static String fingerprint(GroupId partition, QueueEntry entry, int slot, MessageRecord message) {
        ByteBuffer place = ByteBuffer.allocate(36)
                .putLong(partition.topicUid())
                .putInt(partition.partition())
                .putLong(entry.raftIndex())
                .putInt(entry.position())
                .putInt(slot)
                .putLong(message.bornMs());
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(place.array());
            return HexFormat.of().formatHex(digest.digest(message.body()), 0, FINGERPRINT_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    /** A copy always has one, so that it can be looked up. */
    String uniqueId() {
        return Objects.requireNonNullElse(message.uniqueId(), fingerprint);
    }

    /** @param ownKey whether the message keeps its dedupe key, instead of getting the fingerprint as one */
    MessageRecord copy(boolean ownKey, long nowMs) {
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        properties.put(PROPERTY, fingerprint);
        if (!ownKey) {
            MessageFields.setTransferKey(properties, fingerprint);
        }
        boolean timer = kind == Kind.TIMER;
        long ageMs = kind == Kind.TRANSACTION ? 0 : Math.max(0, nowMs - Math.max(storeTimeMs, dueMs));
        return new MessageRecord(
                message.attributes() & ~MessageRecord.HALF,
                message.bornMs(),
                message.body(),
                message.tag(),
                message.keys(),
                message.messageGroup(),
                uniqueId(),
                properties,
                message.flag(),
                message.bornHost(),
                timer ? dueMs : MessageRecord.UNSET,
                timer ? message.delayLevel() : 0,
                message.priority(),
                message.transactionId(),
                message.reconsumeTimes(),
                message.ttlMs() == MessageRecord.UNSET ? MessageRecord.UNSET : Math.max(1, message.ttlMs() - ageMs));
    }

    /** A salvaged copy was stored long after it was sent, so its born time counts. */
    boolean isOlderThan(MessageView other) {
        return other.properties().containsKey(PROPERTY)
                ? message.bornMs() < other.bornTime().toEpochMilli()
                : storeTimeMs < other.storeTime().toEpochMilli();
    }
}
