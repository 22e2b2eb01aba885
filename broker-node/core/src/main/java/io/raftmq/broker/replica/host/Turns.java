package io.raftmq.broker.replica.host;

import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Spreads over a period what is to be done once in it for each partition. Done for a thousand at once it holds up the loops, and
 * with them the pings by which nodes know that they live. Used by one thread.
 */
final class Turns {
    private static final Duration STEP = Duration.ofSeconds(1);

    private final Duration period;
    private final int steps;
    private int step;

    /** @param period in which each partition has one turn */
    Turns(Duration period) {
        this.period = period;
        this.steps = (int) Math.max(1, period.dividedBy(STEP));
    }

    /** How often {@link #next} is to be called. */
    Duration apart() {
        return period.dividedBy(steps);
    }

    /** Whose turn it is now. */
    Predicate<GroupId> next() {
        int now = step;
        step = (step + 1) % steps;
        return id -> Math.floorMod(id.hashCode(), steps) == now;
    }
}
