package io.raftmq.client;

import java.util.List;

/** Processes a push consumer's messages in batches. It is called concurrently by several threads. */
@FunctionalInterface
public interface BatchMessageListener {
    /**
     * Processes messages of one partition and returns a result for each. They are in offset order unless some are
     * redeliveries. An exception or null counts as {@link BatchResult#retryAll}.
     */
    BatchResult onMessages(List<MessageView> messages);
}
