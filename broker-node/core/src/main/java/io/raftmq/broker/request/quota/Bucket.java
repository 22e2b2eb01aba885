package io.raftmq.broker.request.quota;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One limit: so many units a second, of which a share is this node's, and a second's worth at once. Kept as what is owed, in
 * units: when the share grows, as it does soon after a node's start, what was taken before is paid off as much faster. A
 * request is let in while less than a second's worth is owed, however large it is, so a request above that is let in too and
 * pays later. Thread-safe.
 */
final class Bucket {
    private static final double BURST_SECONDS = 1;
    /** Nobody is told to wait for longer, unless the whole rate would take longer: the share may have grown by then. */
    private static final double ASK_AGAIN_SECONDS = 1;

    private final long unitsPerSecond;
    private final AtomicReference<Debt> debt;

    /** So much was owed then, and is paid off at that share of the rate. */
    private record Debt(double units, double share, long atNanos) {}

    Bucket(long unitsPerSecond, long nowNanos) {
        this.unitsPerSecond = unitsPerSecond;
        debt = new AtomicReference<>(new Debt(0, 1, nowNanos));
    }

    /**
     * Nanoseconds after which to ask again; 0 = a request is let in now.
     *
     * @param share of the rate that is this node's for what is asked for, above 0 and at most 1
     */
    long waitNanos(double share, long nowNanos) {
        Debt known = debt.updateAndGet(
                before -> before.share < share ? new Debt(owed(before, nowNanos), share, nowNanos) : before);
        double whole = owed(known, nowNanos) / unitsPerSecond;
        double wait = whole / known.share - BURST_SECONDS;
        return wait < 0 ? 0 : 1 + (long) (Math.min(wait, Math.max(whole, ASK_AGAIN_SECONDS)) * 1e9);
    }

    /** One of so many equal parts of a second's worth; at least 1. */
    int partOfASecond(int parts) {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, unitsPerSecond / parts));
    }

    /** Takes units, whether they are earned or not. */
    void take(long units, double share, long nowNanos) {
        debt.updateAndGet(before -> new Debt(owed(before, nowNanos) + units, share, nowNanos));
    }

    /** Whether nothing is owed: a new bucket would do the same. */
    boolean isFull(long nowNanos) {
        return owed(Objects.requireNonNull(debt.get()), nowNanos) == 0;
    }

    private double owed(Debt since, long nowNanos) {
        return Math.max(0, since.units - unitsPerSecond * since.share * (nowNanos - since.atNanos) / 1e9);
    }
}
