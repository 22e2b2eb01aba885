package io.raftmq.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Reads explicitly assigned partitions in offset order and tracks its own positions. It uses a consumer group only to
 * store committed offsets. Partitions are prefetched in the background, within the limits of
 * {@link PullConsumerOptions}.
 *
 * <p>Not thread-safe, except for {@link #close} and {@link #wakeup}.
 */
public interface PullConsumer extends AutoCloseable {

    /**
     * Replaces the set of partitions to read. A partition starts at the group's committed offset or, if there is none,
     * according to {@link PullConsumerOptions#offsetReset()}.
     */
    void assign(Collection<TopicPartition> partitions);

    /**
     * Assigns all current partitions of a topic.
     *
     * <p>{@code %DLQ%GROUP} assigns a group's dead letters in every topic that it currently subscribes to. Those
     * partitions have the topic {@code %DLQ%GROUP/TOPIC}. Their {@link #position} is a dead letter number, not a
     * message offset, and is not stored in any group: use {@link #seek} to resume.
     *
     * @throws RaftMqException UNKNOWN_TOPIC or UNKNOWN_GROUP
     */
    void assignTopic(String topic);

    /** Returns the assigned partitions. */
    Set<TopicPartition> assignment();

    /** Makes the next poll read from {@code offset}. */
    void seek(TopicPartition partition, long offset);

    /** Seeks to the oldest retained message. */
    void seekToBeginning(TopicPartition partition);

    /** Seeks to the end of the partition. */
    void seekToEnd(TopicPartition partition);

    /** Seeks to the first message stored at or after a time. */
    void seekToTime(TopicPartition partition, Instant time);

    /**
     * Returns up to {@link PullConsumerOptions#maxPollMessages()} messages, in order within each partition.
     *
     * @param timeout how long to wait for the first message before returning an empty list
     * @throws RaftMqException OFFSET_OUT_OF_RANGE with {@link OffsetReset#ERROR}; DAMAGED_DATA if an archived object is
     *     missing or corrupt (the position stays); CORRUPT_BATCH if a batch still fails
     *     its CRC check when it is fetched again
     */
    List<MessageView> poll(Duration timeout);

    /** Returns the offset of the next message that a poll will return. */
    long position(TopicPartition partition);

    /** Commits the positions of all assigned partitions to the group, and waits for the result. */
    void commit();

    /**
     * Commits the given offsets, each of which is the next offset to read.
     *
     * @throws IllegalStateException if the consumer has no group
     * @throws RaftMqException if an offset could not be committed. The code is UNKNOWN_TOPIC if the polled topic was
     *     deleted, even if it has been recreated; later polls read the new topic from its beginning
     */
    void commit(Map<TopicPartition, Long> offsets);

    /** Returns the group's committed offset in a partition, if there is one. */
    OptionalLong committed(TopicPartition partition);

    /** Returns the oldest retained offset. */
    long beginningOffset(TopicPartition partition);

    /** Returns the offset that the next message will get. */
    long endOffset(TopicPartition partition);

    /** Returns the offset of the first message stored at or after a time, or the end offset if there is none. */
    long offsetAt(TopicPartition partition, Instant time);

    /** Makes a waiting poll return at once. Any thread may call it. */
    void wakeup();

    /** Stops reading, without committing. */
    @Override
    void close();
}
