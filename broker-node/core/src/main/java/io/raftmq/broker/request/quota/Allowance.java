package io.raftmq.broker.request.quota;

/**
 * What the receive quotas allow one answer of one partition to carry.
 *
 * @param waitMs 0 = it may be sent now
 * @param messages at least 1
 * @param bytes at least 1; the first batch is sent whatever its size
 */
public record Allowance(int waitMs, int messages, int bytes) {
    /** No quota applies. */
    public static final Allowance UNLIMITED = new Allowance(0, Integer.MAX_VALUE, Integer.MAX_VALUE);

    /** What both allow. */
    Allowance and(Allowance other) {
        return new Allowance(
                Math.max(waitMs, other.waitMs), Math.min(messages, other.messages), Math.min(bytes, other.bytes));
    }
}
