package io.raftmq.client;

/**
 * Processes messages under a claim, and receives the claim's fencing token. It is called concurrently by several
 * threads.
 */
@FunctionalInterface
public interface FencedListener {
    /**
     * Processes one message and returns its result. An exception or null counts as RETRY.
     *
     * @param token a number greater than that of every earlier claim of the message's key, or 0 if the message has no
     *     key. A downstream store can reject tokens below the highest it has seen
     */
    ConsumeResult onMessage(MessageView message, long token);
}
