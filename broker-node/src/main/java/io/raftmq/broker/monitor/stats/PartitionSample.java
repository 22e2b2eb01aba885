package io.raftmq.broker.monitor.stats;

import io.raftmq.store.GroupId;
import java.util.Map;

/**
 * The offsets of a partition at one moment.
 *
 * @param oldestMs the store time of its oldest message; 0 if it is empty
 * @param groups the consumer groups with progress in it
 */
record PartitionSample(GroupId id, long endOffset, long oldestMs, long pendingTimers, Map<String, Position> groups) {
    /**
     * @param consumed the end offset minus the group's lag
     * @param resets how often its offset was reset
     */
    record Position(long consumed, long resets) {}
}
