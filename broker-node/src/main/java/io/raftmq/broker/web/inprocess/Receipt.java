package io.raftmq.broker.web.inprocess;

import io.raftmq.broker.gateway.common.lease.Source;
import io.raftmq.client.Lease;
import io.raftmq.client.MessageView;
import io.raftmq.client.consumer.ConsumedTopic;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a leased message, so that a later request, to any node, can acknowledge it. It grants no permission.
 *
 * @param position the message's offset, or a dead letter's number
 */
public record Receipt(Source source, long position, long leaseId) {
    private static final int BYTES = 28;

    /** Only a dead letter's receipt is longer than those of 0.2.0: it ends with the name of the letter's group. */
    private static final Pattern FORMAT = Pattern.compile("([A-Za-z0-9_-]{38})(?:\\.([A-Za-z0-9_-]{2,340}))?");

    /** Of a message from {@link UserClient#receive}. */
    public static Receipt of(MessageView message) {
        Lease lease = Objects.requireNonNull(message.lease(), "the message was not received under a lease");
        Source source = new Source(
                message.id().topicUid(),
                message.topicPartition().partition(),
                ConsumedTopic.of(message.topic()).deadLettersOf());
        return new Receipt(source, lease.deadLetter() >= 0 ? lease.deadLetter() : message.offset(), lease.id());
    }

    /** Throws IllegalArgumentException if the text is not from {@link #toString}. */
    public static Receipt parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a receipt; use the one that came with the message");
        }
        Base64.Decoder decoder = Base64.getUrlDecoder();
        ByteBuffer bytes = ByteBuffer.wrap(decoder.decode(parts.group(1)));
        String owner =
                new String(decoder.decode(Objects.requireNonNullElse(parts.group(2), "")), StandardCharsets.UTF_8);
        return new Receipt(new Source(bytes.getLong(), bytes.getInt(), owner), bytes.getLong(), bytes.getLong());
    }

    /** URL-safe. */
    @Override
    public String toString() {
        Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
        String text = encoder.encodeToString(ByteBuffer.allocate(BYTES)
                .putLong(source.topicUid())
                .putInt(source.partition())
                .putLong(position)
                .putLong(leaseId)
                .array());
        return source.deadLettersOf().isEmpty()
                ? text
                : text + '.' + encoder.encodeToString(source.deadLettersOf().getBytes(StandardCharsets.UTF_8));
    }
}
