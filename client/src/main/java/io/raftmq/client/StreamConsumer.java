package io.raftmq.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the partitions that the cluster assigns to it, each in order. The metadata group moves as few partitions as
 * possible when members join or leave. Each ownership has an epoch, and commits from a previous owner are refused, so
 * they cannot move the group's offsets back. A dead member loses its partitions when its session expires after 30 s,
 * and a closing member releases them at once.
 *
 * <p>Delivery is at least once: messages that were polled but not committed when a partition moves are delivered again.
 * See {@link #close} for the one exception.
 *
 * <p>A consumer that is not polled within {@link StreamConsumerOptions#maxPollInterval()} leaves the group, and other
 * members receive its uncommitted messages. Its next poll rejoins.
 *
 * <p>If an operator moves the group's offsets with {@link Admin#resetOffset}, the consumer continues from there
 * automatically.
 *
 * <p>Not thread-safe, except for {@link #close} and {@link #wakeup}.
 */
public interface StreamConsumer extends AutoCloseable {

    /**
     * Returns up to {@link StreamConsumerOptions#maxPollMessages()} messages, in order within each partition. With
     * automatic commits, each call marks the previous call's messages as processed.
     *
     * <p>The first call joins the group and may take up to 10 s longer than {@code timeout}. Every message sent after
     * it returns is delivered. Missing topics are handled as in {@link PushConsumer#start}.
     *
     * @param timeout how long to wait for the first message before returning an empty list
     * @throws RaftMqException SUBSCRIPTION_CONFLICT, WRONG_GROUP_MODE or UNKNOWN_TOPIC on the first call;
     *     STALE_SUBSCRIPTION once a member with a higher revision has joined, in which case this consumer has released
     *     its partitions and should be closed
     */
    List<MessageView> poll(Duration timeout);

    /**
     * Commits the position of each owned partition and waits for the result. Positions from before an offset reset are
     * silently skipped.
     *
     * @throws RaftMqException FENCED if a partition has moved to another member; the others are still committed
     */
    void commit();

    /**
     * Commits the given offsets, each of which is the next offset to read. After an offset reset, a partition is
     * skipped until a poll has returned messages from it or {@link #seek} has been called for it.
     *
     * @throws IllegalStateException if this consumer does not own one of the partitions
     * @throws RaftMqException as for {@link #commit()}
     */
    void commit(Map<TopicPartition, Long> offsets);

    /** Returns the partitions that this consumer owns, as far as it has been notified. */
    Set<TopicPartition> assignment();

    /** Returns the offset of the next message that a poll will return. */
    long position(TopicPartition partition);

    /** Makes the next poll read from {@code offset}. */
    void seek(TopicPartition partition, long offset);

    /** Returns this consumer's member id in the group. */
    String member();

    /** Makes a waiting poll return at once. Any thread may call it. */
    void wakeup();

    /**
     * Commits if automatic commits are on, releases the partitions and leaves the group. The last poll's messages are
     * committed only if the thread that polled them makes this call. Otherwise they are redelivered, even if that
     * thread has died.
     *
     * <p>The consumer cannot tell why it is being closed: try-with-resources commits the last poll even when the loop
     * throws. If processing can throw, turn automatic commits off and call {@link #commit()} after processing.
     */
    @Override
    void close();
}
