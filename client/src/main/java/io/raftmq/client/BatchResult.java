package io.raftmq.client;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * A batch listener's results for its messages. Immutable.
 *
 * @param others the result for messages that are not in {@code named}
 * @param named the results for individual messages
 */
public record BatchResult(ConsumeResult others, Map<MessageId, ConsumeResult> named) {
    public BatchResult {
        named = Map.copyOf(named);
    }

    /** Returns a result that acknowledges all messages. */
    public static BatchResult success() {
        return all(ConsumeResult.SUCCESS);
    }

    /** Returns a result that retries all messages according to the group's retry policy. */
    public static BatchResult retryAll() {
        return all(ConsumeResult.RETRY);
    }

    /** Returns the same result for all messages. */
    public static BatchResult all(ConsumeResult result) {
        return new BatchResult(result, Map.of());
    }

    /**
     * Returns a result that retries the given messages according to the group's retry policy, and acknowledges the
     * others.
     */
    public static BatchResult retry(Collection<MessageView> messages) {
        Map<MessageId, ConsumeResult> failed = new HashMap<>();
        messages.forEach(message -> failed.put(message.id(), ConsumeResult.RETRY));
        return new BatchResult(ConsumeResult.SUCCESS, failed);
    }

    /** Returns a copy with a different result for one message. */
    public BatchResult with(MessageView message, ConsumeResult result) {
        Map<MessageId, ConsumeResult> more = new HashMap<>(named);
        more.put(message.id(), result);
        return new BatchResult(others, more);
    }

    /** Returns the result for a message. */
    public ConsumeResult of(MessageView message) {
        return named.getOrDefault(message.id(), others);
    }
}
