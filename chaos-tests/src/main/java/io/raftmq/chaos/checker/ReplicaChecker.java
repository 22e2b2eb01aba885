package io.raftmq.chaos.checker;

import io.raftmq.chaos.checker.Anomaly.Kind;
import io.raftmq.chaos.history.Event;
import io.raftmq.chaos.history.HealthEvent.Quarantined;
import io.raftmq.chaos.history.HealthEvent.StateMismatch;

/** Replicas agree with each other and with their own logs. The cluster rebuilds one that does not, which would hide the bug. */
public final class ReplicaChecker {
    private ReplicaChecker() {}

    /** Every state hash mismatch, and every quarantine that no corruption explains. */
    public static Findings check(Iterable<Event> health) {
        Findings findings = new Findings();
        for (Event event : health) {
            String when = " at " + event.nanos() / 1_000_000 + " ms";
            if (event instanceof StateMismatch e) {
                findings.add(Kind.DIVERGED, "node " + e.node() + " counted " + e.count() + " state mismatches" + when);
            } else if (event instanceof Quarantined e) {
                findings.add(Kind.DIVERGED, "node " + e.node() + " quarantined " + e.group() + when + ": " + e.why());
            }
        }
        return findings;
    }
}
