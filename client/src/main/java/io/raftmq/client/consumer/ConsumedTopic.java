package io.raftmq.client.consumer;

import io.raftmq.client.wire.SystemTopic;

/**
 * What a subscription's topic stands for: a topic, or, under {@code %DLQ%GROUP/TOPIC}, the dead letters of a group in one.
 *
 * @param topic whose partitions are asked
 * @param deadLettersOf the group, or empty
 */
public record ConsumedTopic(String topic, String deadLettersOf) {

    /** Whether it stands for dead letters. */
    boolean isDeadLetters() {
        return !deadLettersOf.isEmpty();
    }

    /** The inverse of {@link #of}. */
    public String name() {
        return isDeadLetters() ? SystemTopic.DLQ.of(deadLettersOf, topic) : topic;
    }

    public static ConsumedTopic of(String name) {
        return SystemTopic.isNarrowed(name)
                ? new ConsumedTopic(SystemTopic.topicOf(name), SystemTopic.DLQ.group(name))
                : new ConsumedTopic(name, "");
    }

    /** The name under which the dead letters of a group in one topic are known to this client. */
    static String deadLetters(String subscribed, String topic) {
        return SystemTopic.DLQ.of(SystemTopic.DLQ.group(subscribed), topic);
    }
}
