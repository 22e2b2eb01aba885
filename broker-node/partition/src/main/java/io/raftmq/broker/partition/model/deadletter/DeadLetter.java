package io.raftmq.broker.partition.model.deadletter;

/**
 * One message in a group's dead letter queue.
 *
 * @param number its place in the queue, from 0; rising over time, never used again
 * @param offset the message's offset in the partition
 * @param at where it lies
 * @param reason why it is here
 * @param attempts deliveries that counted
 * @param firstFailedMs group time of its first failed attempt; that of its death if none had failed before
 * @param deadMs group time at which it came here
 * @param note what the consumer said of the last failure; may be empty
 */
public record DeadLetter(
        long number,
        long offset,
        StoredAt at,
        DeadReason reason,
        int attempts,
        long firstFailedMs,
        long deadMs,
        String note) {
    /** The note of a message that an operator has skipped. */
    public static final String NOTE_SKIPPED = "skipped by an operator";

    /** The note of a letter that mirrors a copy in the group's dead-letter topic. */
    public static final String NOTE_ADOPTED = "sent back by a classic consumer";

    /** The note of a retry that had outlived retention when its group began to read by offset. */
    public static final String NOTE_UNREACHABLE = "a retry past retention, which cannot be read by offset";
}
