package io.raftmq.client;

import java.util.List;

/**
 * A consumer group's position in one lite topic. Offsets are those of the partition, so a lite topic's have gaps.
 *
 * @param partition the partition of the parent topic that holds it
 * @param offset the offset of the first message that the group has not finished, or {@code endOffset} if there is none
 * @param endOffset the offset after its last message, or the partition's first offset if none is retained
 * @param messages the number of its retained messages
 * @param waiting the number of those that were not delivered yet
 * @param outstanding the number of messages that were delivered and not acknowledged
 * @param subscribers the ids of the members that subscribe to it
 */
public record LiteTopicDescription(
        String name,
        TopicPartition partition,
        long offset,
        long endOffset,
        long messages,
        long waiting,
        long outstanding,
        List<String> subscribers) {
    public LiteTopicDescription {
        subscribers = List.copyOf(subscribers);
    }

    /** Returns the number of unfinished messages. They are part of the group's lag only while there is a subscriber. */
    public long lag() {
        return waiting + outstanding;
    }
}
