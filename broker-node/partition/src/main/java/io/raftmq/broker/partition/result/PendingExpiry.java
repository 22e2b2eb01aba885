package io.raftmq.broker.partition.result;

/**
 * What expires when a grace period ends. Dead letters and times to live are counted up to a bound.
 *
 * @param leftMs 0 if expiry is not suspended
 * @param messages that some group has not reached, or all if there is no group
 * @param consumed the other messages
 */
public record PendingExpiry(long leftMs, long messages, long consumed, long deadLetters, long transactions) {
    public static final PendingExpiry NONE = new PendingExpiry(0, 0, 0, 0, 0);

    public long unfinished() {
        return messages + deadLetters + transactions;
    }

    public PendingExpiry plus(PendingExpiry other) {
        return new PendingExpiry(
                Math.max(leftMs, other.leftMs),
                messages + other.messages,
                consumed + other.consumed,
                deadLetters + other.deadLetters,
                transactions + other.transactions);
    }
}
