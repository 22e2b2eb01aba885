package io.raftmq.chaos.checker;

import io.raftmq.chaos.history.Event;
import io.raftmq.chaos.history.Event.Read;
import io.raftmq.chaos.history.Event.SendAcknowledged;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The checks of {@link HistoryChecker} after a promotion: a partition may lose only a suffix, and only beyond its reported point. */
public final class PromotionChecker {
    private PromotionChecker() {}

    /**
     * Checks the sends to the lost site against one complete read of the promoted site.
     *
     * @param drainReader the only reader; it must have read before any offset was reused
     * @param lastCertain the reported offset by partition; a partition without one may lose nothing
     */
    public static Findings check(List<Event> history, int drainReader, Map<Integer, Long> lastCertain) {
        Map<Integer, Long> lastRequired = new HashMap<>(lastCertain);
        for (Event event : history) {
            if (event instanceof Read read) {
                lastRequired.computeIfPresent(read.partition(), (partition, last) -> Math.max(last, read.offset()));
            }
        }
        // Without its acknowledgement, a send has an unknown outcome.
        return HistoryChecker.check(
                history.stream()
                        .filter(event -> !(event instanceof SendAcknowledged ack)
                                || ack.offset() <= lastRequired.getOrDefault(ack.partition(), Long.MAX_VALUE))
                        .toList(),
                drainReader);
    }
}
