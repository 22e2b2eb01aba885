package io.raftmq.broker.gateway.common;

import io.raftmq.broker.access.Principal;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.TimerKeys;
import io.raftmq.client.wire.proto.GatewayRetryKey;
import io.raftmq.client.wire.proto.GatewayRetryResult;
import io.raftmq.client.wire.proto.TransactionTerms;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Messages of one client request. They are stored together and in order.
 *
 * @param messages all of one {@link BatchKind}
 * @param transaction set exactly if they are half messages
 * @param user whose permissions apply; null for an anonymous client
 * @param clientId whose quota applies
 * @param retryKey under which the partition recognizes another attempt of this send
 */
public record Send(
        Topic topic,
        int partition,
        List<MessageRecord> messages,
        @Nullable TransactionTerms transaction,
        @Nullable Principal user,
        String clientId,
        @Nullable GatewayRetryKey retryKey) {

    public Send(
            Topic topic,
            int partition,
            List<MessageRecord> messages,
            @Nullable TransactionTerms transaction,
            @Nullable Principal user,
            String clientId) {
        this(topic, partition, messages, transaction, user, clientId, null);
    }

    public Send with(int otherPartition, GatewayRetryKey key) {
        return new Send(topic, otherPartition, messages, transaction, user, clientId, key);
    }

    /** Null unless it replaces a pending timer. A group's topics store every copy of a failed timer. */
    public @Nullable String timerKey() {
        String key = TimerKeys.of(messages.get(0));
        return key == null || topic.holdsFailedMessages() ? null : key;
    }

    boolean hasDedupeKey() {
        for (MessageRecord message : messages) {
            if (message.properties().containsKey(MessageRecord.DEDUPE_KEY)) {
                return true;
            }
        }
        return false;
    }

    /** The receipt of the earlier attempt that a partition has found. */
    public Stored storedBefore(int where, GatewayRetryResult found) {
        return new Stored(
                where,
                LongStream.range(found.getPosition(), found.getPosition() + messages.size())
                        .boxed()
                        .toList(),
                found.getHeld());
    }

    /**
     * Where the messages were stored.
     *
     * @param positions of each message: its offset, or its held id
     * @param held whether they are timed or half messages, which have no offsets yet
     */
    public record Stored(int partition, List<Long> positions, boolean held) {}
}
