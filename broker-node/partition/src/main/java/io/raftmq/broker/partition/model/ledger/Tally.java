package io.raftmq.broker.partition.model.ledger;

/** States that at least {@code count} of the offsets in [first, end) have a disposition. */
public record Tally(Disposition disposition, long first, long end, long count) {
    /** Every offset of the range; none if it is empty. */
    public static Tally all(Disposition disposition, long first, long end) {
        return new Tally(disposition, first, end, Math.max(0, end - first));
    }

    /** Whether it counts every offset of its range. */
    boolean isDense() {
        return count == end - first;
    }

    Tally withCount(long other) {
        return new Tally(disposition, first, end, other);
    }

    /** The offsets that are certain to be counted by both. */
    public Tally intersect(Tally other) {
        long from = Math.max(first, other.first);
        long to = Math.max(from, Math.min(end, other.end));
        return new Tally(disposition, from, to, Math.max(0, to - from - uncounted() - other.uncounted()));
    }

    private long uncounted() {
        return end - first - count;
    }

    public Tally plus(Tally other) {
        return new Tally(disposition, Math.min(first, other.first), Math.max(end, other.end), count + other.count);
    }
}
