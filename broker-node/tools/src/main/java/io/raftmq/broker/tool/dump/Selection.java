package io.raftmq.broker.tool.dump;

import io.raftmq.store.GroupId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What to print. An empty set selects everything. Offsets are inclusive; times are [since, until). */
record Selection(
        Set<LineType> types,
        Set<String> topics,
        Set<Long> topicUids,
        Set<Integer> partitions,
        long fromOffset,
        long toOffset,
        long sinceMs,
        long untilMs) {
    boolean includes(LineType type) {
        boolean hasNoOffset = type == LineType.TIMER || type == LineType.TRANSACTION;
        return (types.isEmpty() || types.contains(type))
                && !(hasNoOffset && (fromOffset > 0 || toOffset < Long.MAX_VALUE));
    }

    /** What can be decided before the topics' names are known. */
    boolean mayInclude(GroupId group) {
        return (partitions.isEmpty() || partitions.contains(group.partition()))
                && (topicUids.isEmpty() || !topics.isEmpty() || topicUids.contains(group.topicUid()));
    }

    boolean includes(GroupId group, @Nullable String topic) {
        return mayInclude(group)
                && (topics.isEmpty()
                        || topicUids.contains(group.topicUid())
                        || (topic != null && topics.contains(topic)));
    }

    boolean includesOffset(long offset) {
        return offset >= fromOffset && offset <= toOffset;
    }

    boolean includesTime(long timeMs) {
        return timeMs >= sinceMs && timeMs < untilMs;
    }

    /** Whether every message of a selected partition is printed. */
    boolean includesAllMessages() {
        return fromOffset == 0 && toOffset == Long.MAX_VALUE && sinceMs == 0 && untilMs == Long.MAX_VALUE;
    }
}
