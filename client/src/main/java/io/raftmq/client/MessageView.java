package io.raftmq.client;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A received message, whose bytes have passed a CRC check. It is immutable and thread-safe as long as the body array is
 * not modified.
 *
 * @param body the body array itself, not a copy
 * @param properties the properties in the sender's order
 * @param uniqueId the sender's own id for the message, or null
 * @param flag an application-defined number
 * @param priority the priority, from 0 (normal) to 9
 * @param bornTime when the message was produced, by the producer's clock
 * @param bornHost the host that produced it, or null
 * @param storeTime when the partition's leader accepted it, in group time
 * @param attempt the delivery attempt, starting at 1; always 1 for a pull consumer
 * @param lease the lease on the message, or null if it was read by offset
 */
@SuppressWarnings("ArrayRecordComponent") // a copy or a wrapper for each message would cost too much
public record MessageView(
        MessageId id,
        String topic,
        byte[] body,
        @Nullable String tag,
        List<String> keys,
        Map<String, String> properties,
        @Nullable String messageGroup,
        @Nullable String uniqueId,
        int flag,
        int priority,
        Instant bornTime,
        @Nullable String bornHost,
        Instant storeTime,
        int attempt,
        @Nullable Lease lease) {

    public int partition() {
        return id.partition();
    }

    public long offset() {
        return id.offset();
    }

    public TopicPartition topicPartition() {
        return new TopicPartition(topic, id.partition());
    }

    /** Returns the body decoded as UTF-8. */
    public String bodyAsString() {
        return new String(body, StandardCharsets.UTF_8);
    }

    /** Returns a copy with another lease. */
    public MessageView withLease(Lease other) {
        return copy(id, properties, attempt, other);
    }

    /** Returns a copy with the given attempt number and lease. */
    public MessageView withDelivery(int number, Lease given) {
        return copy(id, properties, number, given);
    }

    /** Returns a copy with the given attempt number and no lease. */
    public MessageView withAttempt(int number) {
        return copy(id, properties, number, null);
    }

    /** Returns a copy with another offset in the same partition. */
    public MessageView withOffset(long other) {
        return withId(new MessageId(id.topicUid(), id.partition(), other));
    }

    /** Returns a copy with another id. */
    public MessageView withId(MessageId other) {
        return copy(other, properties, attempt, lease);
    }

    /** Returns a copy with other properties. */
    public MessageView withProperties(Map<String, String> others) {
        return copy(id, others, attempt, lease);
    }

    private MessageView copy(
            MessageId newId, Map<String, String> newProperties, int newAttempt, @Nullable Lease newLease) {
        return new MessageView(
                newId,
                topic,
                body,
                tag,
                keys,
                newProperties,
                messageGroup,
                uniqueId,
                flag,
                priority,
                bornTime,
                bornHost,
                storeTime,
                newAttempt,
                newLease);
    }

    /** Two views are equal if they have the same message id, attempt and lease. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MessageView that
                && id.equals(that.id)
                && attempt == that.attempt
                && Objects.equals(lease, that.lease);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public String toString() {
        return "MessageView[" + topic + " " + id + ", " + body.length + " bytes, attempt " + attempt + "]";
    }
}
