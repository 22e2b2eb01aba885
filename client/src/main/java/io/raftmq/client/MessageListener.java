package io.raftmq.client;

/** Processes the messages of a {@link PushConsumer}. It is called concurrently by several threads. */
@FunctionalInterface
public interface MessageListener {
    /** Processes one message and returns its result. An exception or null counts as RETRY. */
    ConsumeResult onMessage(MessageView message);
}
