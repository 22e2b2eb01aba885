package io.raftmq.store.raft;

import io.raftmq.store.state.StateStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Carries out the due trims of all groups of a node in rounds, with one flush of the state for each round. A log is cut only
 * after that flush: after a crash, a log that begins behind its mark would look like a lost state. Used by one thread.
 */
final class TrimRounds {
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

    private final StateStore state;
    private final Collection<HostedGroup> groups;
    private final long intervalNanos;
    private long lastFlushNanos;

    private record Prepared(Trimmer trimmer, long target) {}

    /** @param flushInterval of the periodic flush; rounds are no further apart than that */
    TrimRounds(StateStore state, Collection<HostedGroup> groups, Duration flushInterval) {
        this.state = state;
        this.groups = groups;
        this.intervalNanos = Math.min(MIN_INTERVAL.toNanos(), flushInterval.toNanos());
        this.lastFlushNanos = System.nanoTime() - intervalNanos;
    }

    /** Runs a round, unless the last one was too recent or the disk has no space for a flush. */
    void run() {
        if (System.nanoTime() - lastFlushNanos < intervalNanos) {
            return;
        }
        List<Trimmer> due = new ArrayList<>();
        for (HostedGroup group : groups) {
            Trimmer trimmer = group.trimmer();
            if (trimmer != null && trimmer.isDue()) {
                due.add(trimmer);
            }
        }
        if (due.isEmpty() || !state.hasRoom()) {
            return;
        }
        List<Prepared> round = due.stream()
                .map(trimmer -> new Prepared(trimmer, trimmer.prepare()))
                .filter(each -> each.target > 0)
                .toList();
        if (round.isEmpty()) {
            return;
        }
        lastFlushNanos = System.nanoTime();
        if (state.flushIfRoom()) {
            round.forEach(each -> each.trimmer.cut(each.target));
        }
    }
}
