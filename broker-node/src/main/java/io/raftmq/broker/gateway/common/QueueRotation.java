package io.raftmq.broker.gateway.common;

import io.raftmq.store.GroupId;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Detects that most sends come from threads that take the queues in order and send again as soon as they are acknowledged, as those of
 * RocketMQ's classic producer do under full load. Only such threads stay in one batch once they have met. Not thread-safe.
 */
final class QueueRotation {
    private static final int MAX_PARTITIONS = 64;
    private static final int SMOOTHING_SENDS = 256;
    private static final double THRESHOLD = 0.8;

    /** Oldest first. */
    private final Map<GroupId, Expected> expected = new LinkedHashMap<>();

    private double predictedShare;

    private static final class Expected {
        int sends;
        final long untilNanos;

        Expected(int sends, long untilNanos) {
            this.sends = sends;
            this.untilNanos = untilNanos;
        }
    }

    static GroupId after(GroupId partition) {
        return new GroupId(partition.topicUid(), partition.partition() + 1);
    }

    /** Predicts as many sends to the next queue, within twice the latency of this batch. */
    void acknowledged(GroupId partition, int sends, long tookNanos, long nowNanos) {
        GroupId next = after(partition);
        expected.remove(next);
        expected.put(next, new Expected(sends, nowNanos + 2 * tookNanos));
        if (expected.size() > MAX_PARTITIONS) {
            expected.remove(expected.keySet().iterator().next());
        }
    }

    void arrived(GroupId partition, long nowNanos) {
        // Threads come to the first queue from the route's other broker, which is another node.
        if (partition.partition() > 0) {
            Expected due = expected.get(partition);
            boolean predicted = due != null && nowNanos - due.untilNanos <= 0 && due.sends-- > 0;
            predictedShare += ((predicted ? 1 : 0) - predictedShare) / SMOOTHING_SENDS;
        }
    }

    boolean isDetected() {
        return predictedShare >= THRESHOLD;
    }
}
