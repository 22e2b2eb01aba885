package io.raftmq.broker.partition.result;

/**
 * What expires when a grace period ends. Dead letters and times to live are counted up to a bound.
 *
 * @param leftMs 0 if expiry is not suspended
 * @param messages that some group has not reached, or all if there is no group
 */
public record PendingExpiry(long leftMs, long messages, long deadLetters, long transactions) {
    public static final PendingExpiry NONE = new PendingExpiry(0, 0, 0, 0);

    public long total() {
        return messages + deadLetters + transactions;
    }

    public PendingExpiry plus(PendingExpiry other) {
        return new PendingExpiry(
                Math.max(leftMs, other.leftMs),
                messages + other.messages,
                deadLetters + other.deadLetters,
                transactions + other.transactions);
    }
}
