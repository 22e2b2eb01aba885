package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.group.Lanes;
import io.raftmq.broker.partition.model.group.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Which acknowledged messages are finished now. An ack behind an open message of its lane is deferred: if that message fails, those
 * behind it are delivered again, so that the last delivery of a message group is its newest message.
 *
 * @param finished includes the messages whose deferred acks now take effect
 */
record AckPlan(List<Run> finished, List<Run> deferred) {
    /** @param acked disjoint parts of outstanding runs, by offset */
    static AckPlan inLaneOrder(Lanes lanes, List<Run> acked) {
        List<Run> finished = new ArrayList<>(acked.size());
        List<Run> deferred = new ArrayList<>();
        Map<Long, Long> heads = new HashMap<>();
        for (Run part : acked) {
            if (part.lane() == 0) {
                finished.add(part);
            } else if (part.first() == heads.computeIfAbsent(part.lane(), lanes::head)) {
                Run next = part;
                do {
                    finished.add(next);
                    next = lanes.next(next);
                } while (next != null && next.ackDeferred());
                heads.put(part.lane(), next == null ? Long.MAX_VALUE : next.first());
            } else if (!part.ackDeferred()) {
                deferred.add(part);
            }
        }
        finished.sort(Comparator.comparingLong(Run::first));
        return new AckPlan(finished, deferred);
    }
}
