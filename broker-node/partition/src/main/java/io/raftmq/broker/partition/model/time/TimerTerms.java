package io.raftmq.broker.partition.model.time;

import java.util.List;

/**
 * When a timer was asked for, from which its due time is computed again after the clocks have changed.
 *
 * @param delayMs from when it was stored, by the clocks of that moment
 * @param clockMs the delivery time that the sender named; 0 if it named a delay
 */
public record TimerTerms(long delayMs, long clockMs) {
    /** A longer gap is more likely a wrong date than an outage, so timers do not count it during its grace period. */
    private static final long IMPLAUSIBLE_GAP_MS = 3 * 86_400_000L;

    /** The terms of a timer that has none stored. */
    public static TimerTerms implied(long heldMs, long dueMs) {
        return new TimerTerms(dueMs - heldMs, dueMs);
    }

    /** @param bornMs the sender's clock when it sent the message */
    public long dueMs(long heldMs, long bornMs, Timeline timeline) {
        long startMs = heldMs;
        long doubtedMs = 0;
        long trustedStepsMs = 0;
        for (Jump jump : timeline.jumps()) {
            if (jump.atMs() > heldMs) {
                startMs += jump.after(heldMs, jump.skippedMs() - jump.countedMs());
                doubtedMs += jump.inGrace() && jump.countedMs() > IMPLAUSIBLE_GAP_MS
                        ? jump.after(heldMs, jump.countedMs())
                        : 0;
                trustedStepsMs += jump.inGrace() ? 0 : Math.max(0, jump.clockMs() - jump.skippedMs());
            }
        }
        long dueMs = startMs + delayMs + doubtedMs;
        if (clockMs != 0) {
            boolean senderKnewBetter =
                    Math.abs(bornMs - (startMs + timeline.offsetMs())) < Math.abs(bornMs - (clockMs - delayMs));
            dueMs = senderKnewBetter ? clockMs - timeline.offsetMs() + doubtedMs : dueMs - trustedStepsMs;
            if (hasSettledSince(heldMs, timeline)) {
                dueMs = Math.min(dueMs, clockMs - timeline.offsetMs());
            }
        }
        return Math.max(0, dueMs);
    }

    /** Whether the clocks have jumped since then, and all those grace periods have ended. */
    private static boolean hasSettledSince(long timeMs, Timeline timeline) {
        List<Jump> later =
                timeline.jumps().stream().filter(jump -> jump.atMs() >= timeMs).toList();
        return !later.isEmpty() && later.stream().noneMatch(Jump::inGrace);
    }
}
