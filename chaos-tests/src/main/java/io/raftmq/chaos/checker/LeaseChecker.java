package io.raftmq.chaos.checker;

import io.raftmq.chaos.checker.Anomaly.Kind;
import io.raftmq.chaos.history.Event;
import io.raftmq.chaos.history.GroupEvent.Delivered;
import io.raftmq.chaos.history.Stamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A message of a shared group is one member's at a time. A leader gives each attempt out once, and attempts never go back; a
 * leader that goes may take its last delivery of a message with it, and only then the next one gives the same attempt out
 * again. So there are no more deliveries than attempts and changes of leader. A leader whose successor does not take over is
 * its own successor, in the same term.
 */
final class LeaseChecker {
    /** A leader that hands over waits so long for its last entries before it gives them up. */
    private static final long HANDOVER_NANOS = 500_000_000;

    private LeaseChecker() {}

    /**
     * Judges a history.
     *
     * @param heldNanos for how long a lease surely keeps others from the message; 0 if members may end it earlier
     */
    static Findings check(Iterable<Event> history, long heldNanos) {
        Map<Stamp, List<Delivered>> deliveries = new HashMap<>();
        for (Event event : history) {
            if (event instanceof Delivered e) {
                deliveries
                        .computeIfAbsent(e.stamp(), absent -> new ArrayList<>(1))
                        .add(e);
            }
        }
        Findings findings = new Findings();
        for (List<Delivered> ofOne : deliveries.values()) {
            // Members may write down late what they were given.
            ofOne.sort(Comparator.comparingLong(Delivered::lease));
            for (int i = 1; i < ofOne.size(); i++) {
                boolean wentOn = isRepeat(ofOne.get(i - 1), ofOne.get(i))
                        && ofOne.get(i).nanos() - ofOne.get(i - 1).asked() >= HANDOVER_NANOS
                        && (i == 1 || !isRepeat(ofOne.get(i - 2), ofOne.get(i)));
                if (!wentOn) {
                    judge(ofOne.get(i - 1), ofOne.get(i), heldNanos, findings);
                }
            }
        }
        return findings;
    }

    private static boolean isRepeat(Delivered before, Delivered next) {
        return next.attempt() == before.attempt() && next.term() == before.term();
    }

    private static void judge(Delivered before, Delivered next, long heldNanos, Findings findings) {
        boolean again = next.attempt() == before.attempt();
        if (next.attempt() < before.attempt() || isRepeat(before, next)) {
            findings.add(
                    Kind.TOO_MANY_ATTEMPTS, next.stamp(), told(next) + " although " + told(before) + " came earlier");
        } else if (!again && next.nanos() > before.asked() && next.nanos() < before.asked() + heldNanos) {
            // (What was asked for later than the next attempt came is of a leader that does not know yet that it was
            // deposed.)
            findings.add(Kind.TWO_HOLDERS, next.stamp(), told(next) + " within the lease of " + told(before));
        }
    }

    private static String told(Delivered e) {
        return e.stamp() + " was delivered to " + e.member() + " as attempt " + e.attempt() + " in term " + e.term()
                + ", requested at " + e.asked() + " and returned at " + e.nanos() + " ns,";
    }
}
