package io.raftmq.broker.inprocess;

import io.raftmq.client.Lease;
import io.raftmq.client.MessageView;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Objects;

/** Identifies a leased message, so that a later request, to any node, can acknowledge it. It grants no permission. */
public record Receipt(long topicUid, int partition, long offset, long leaseId) {
    private static final int BYTES = 28;

    /** @param message from {@link UserClient#receive} */
    public static Receipt of(MessageView message) {
        Lease lease = Objects.requireNonNull(message.lease(), "the message was not received under a lease");
        return new Receipt(message.id().topicUid(), message.topicPartition().partition(), message.offset(), lease.id());
    }

    /** @throws IllegalArgumentException if the text is not from {@link #toString} */
    public static Receipt parse(String text) {
        if (!text.matches("[A-Za-z0-9_-]{38}")) {
            throw new IllegalArgumentException("not a receipt; use the one that came with the message");
        }
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
        return new Receipt(bytes.getLong(), bytes.getInt(), bytes.getLong(), bytes.getLong());
    }

    /** URL-safe. */
    @Override
    public String toString() {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(ByteBuffer.allocate(BYTES)
                        .putLong(topicUid)
                        .putInt(partition)
                        .putLong(offset)
                        .putLong(leaseId)
                        .array());
    }
}
