package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.group.Tail;
import io.raftmq.broker.partition.state.PartitionState;
import java.util.HashMap;
import java.util.Map;

/**
 * How many more messages in a group's tails may outlive retention: {@link Tail#ALWAYS_KEPT} of each lane, and beyond those as many as
 * the table in memory holds. Without a bound, one blocked lane would fill the disk.
 */
public final class TailAllowance {
    private final ConsumerGroup group;
    private final Map<Long, Long> leftOfLane = new HashMap<>();
    private long leftOfGroup;

    TailAllowance(ConsumerGroup group, PartitionLimits limits) {
        this.group = group;
        leftOfGroup = Math.max(
                0, limits.maxOutstandingMessages() - group.spilled().counts().keptExcess());
    }

    /** The groups from which a trim may take outstanding messages, and the first retained offset of those. */
    public static Map<String, Long> unprotectedOffsets(PartitionState state, PartitionLimits limits) {
        Map<String, Long> offsets = new HashMap<>();
        for (ConsumerGroup group : state.groups.held()) {
            if (group.spilled().counts().tails() > 0
                    && group.lanes().counts().parked() > limits.maxOutstandingMessages()) {
                group.outstanding()
                        .within(state.head.logStart(), Long.MAX_VALUE, 1)
                        .forEach(first -> offsets.put(group.name(), first.first()));
            }
        }
        return offsets;
    }

    /** False if the group keeps all its outstanding messages. */
    boolean applies() {
        return group.spilled().counts().tails() > 0;
    }

    /** Returns how many messages at the start of an outstanding run are kept, and deducts them. */
    long take(Run run) {
        Tail tail = group.spilled().tails().covering(run);
        if (tail == null) {
            return run.count();
        }
        long left = leftOfLane.getOrDefault(run.lane(), Math.max(0, Tail.ALWAYS_KEPT - tail.kept()));
        long counted = Math.max(0, Math.min(run.end(), tail.keptEnd()) - run.first());
        long ofLane = Math.min(left, run.count() - counted);
        long ofGroup = Math.min(leftOfGroup, run.count() - counted - ofLane);
        leftOfLane.put(run.lane(), left - ofLane);
        leftOfGroup -= ofGroup;
        return counted + ofLane + ofGroup;
    }
}
