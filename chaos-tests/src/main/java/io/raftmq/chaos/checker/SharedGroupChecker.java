package io.raftmq.chaos.checker;

import io.raftmq.chaos.checker.Anomaly.Kind;
import io.raftmq.chaos.history.Event;
import io.raftmq.chaos.history.GroupEvent.Acked;
import io.raftmq.chaos.history.GroupEvent.Delivered;
import io.raftmq.chaos.history.Send;
import io.raftmq.chaos.history.Send.Outcome;
import io.raftmq.chaos.history.Sends;
import io.raftmq.chaos.history.Stamp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A group that shares its messages gets every acknowledged one, none that was refused, and none whose ack was answered
 * before it was asked for, and each is one member's at a time. (One that was asked for earlier may be given out twice: at least
 * once is the promise.)
 */
public final class SharedGroupChecker {
    private final Map<Stamp, Send> sends = new HashMap<>();
    private final Map<Stamp, Long> ackedAt = new HashMap<>();
    private final Set<Stamp> delivered = new HashSet<>();
    private final OffsetChecker offsets = new OffsetChecker();
    private final Findings findings = new Findings();

    private SharedGroupChecker() {}

    /**
     * Judges a history that ended when the group had nothing left to do, and whose members end no lease but by an ack.
     *
     * @param heldNanos for how long a lease surely keeps others from its message
     */
    public static Findings check(List<Event> history, long heldNanos) {
        SharedGroupChecker checker = new SharedGroupChecker();
        Sends.of(history).forEach(send -> checker.sends.put(send.stamp(), send));
        for (Event event : history) {
            if (event instanceof Delivered e) {
                checker.delivered(e);
            } else if (event instanceof Acked e) {
                checker.ackedAt.putIfAbsent(e.stamp(), e.nanos());
            }
        }
        Findings findings = checker.findings(RestChecker.ofUnfinished(history));
        findings.addAll(LeaseChecker.check(history, heldNanos));
        return findings;
    }

    private void delivered(Delivered e) {
        delivered.add(e.stamp());
        offsets.seen(e.stamp(), e.partition(), e.offset());
        Send send = sends.get(e.stamp());
        if (send == null) {
            findings.add(Kind.UNEXPECTED, e.stamp(), e.stamp() + " was delivered but never sent");
        } else if (send.outcome() == Outcome.REFUSED) {
            findings.add(Kind.ABORTED_READ, e.stamp(), e.stamp() + " was delivered although its send was rejected");
        }
        Long acked = ackedAt.get(e.stamp());
        if (acked != null && acked < e.asked()) {
            findings.add(
                    Kind.REDELIVERED,
                    e.stamp(),
                    e.stamp() + ", attempt " + e.attempt() + ", was requested at " + e.asked()
                            + " ns, but its ack had been confirmed at " + acked + " ns");
        }
    }

    private Findings findings(Kind unfinished) {
        sends.values().stream()
                .filter(send -> send.outcome() == Outcome.ACKNOWLEDGED)
                .forEach(send -> {
                    offsets.seen(send.stamp(), send.partition(), send.offset());
                    if (!delivered.contains(send.stamp())) {
                        findings.add(unfinished, send.stamp(), send.stamp() + " was acknowledged but never delivered");
                    }
                });
        findings.addAll(offsets.findings());
        return findings;
    }
}
