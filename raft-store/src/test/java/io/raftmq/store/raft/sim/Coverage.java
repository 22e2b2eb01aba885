package io.raftmq.store.raft.sim;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** How often each kind of event happened, so that a run shows what it has exercised. */
final class Coverage {
    enum Event {
        HISTORY,
        POWER_CUT,
        KILL,
        RESTART,
        LINK_FAULT,
        FREEZE,
        AIMED_FAULT,
        STRAY_REQUEST,
        COMMIT,
        CERTAIN_FAILURE,
        BARRIER,
        TERM_CONFIRMED,
        ELECTION,
        TRUNCATION,
        VOTER_CHANGE,
        ERASE,
        RETURN,
        STALL,
        BULK_SEND,
        TRIM,
        SNAPSHOT_INSTALL,
        CORRUPT_ENTRY,
        MAJORITY_FORGETS,
        QUARANTINE
    }

    private final Map<Event, Long> counts = new ConcurrentSkipListMap<>();

    void count(Event event) {
        counts.merge(event, 1L, Long::sum);
    }

    long of(Event event) {
        return counts.getOrDefault(event, 0L);
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
