package io.raftmq.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of a group's dead letters.
 *
 * @param letters the dead letters, partition by partition and oldest first
 * @param next where the next page starts, or null if this is the last page
 * @param pending how many recent dead letters of classic RocketMQ consumers the broker has yet to register. No page has them yet
 * @param unreadable how many dead letters this page passed over because their key or tag is in a damaged archived object
 */
public record DeadLetterPage(
        List<DeadLetter> letters, @Nullable Position next, long pending, long unreadable) {
    public DeadLetterPage {
        letters = List.copyOf(letters);
    }

    public DeadLetterPage(List<DeadLetter> letters, @Nullable Position next, long pending) {
        this(letters, next, pending, 0);
    }

    public DeadLetterPage(List<DeadLetter> letters, @Nullable Position next) {
        this(letters, next, 0);
    }

    /**
     * The start of a page.
     *
     * @param partition the partition in which the page starts
     * @param number the number of its first dead letter in that partition
     */
    public record Position(TopicPartition partition, long number) {}
}
