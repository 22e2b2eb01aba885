package io.raftmq.broker.replica.backlog;

import io.raftmq.client.wire.proto.GroupLag;
import io.raftmq.client.wire.proto.PartitionLags;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The latest lags of one topic's partitions, and their sums by group. Thread-safe. */
final class TopicLags {
    /** Outlasts an election. A partition that stays without a leader cannot be consumed, and must not stop the others. */
    static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Report(PartitionLags lags, long nanos) {}

    private final Map<Integer, Report> reports = new HashMap<>();
    private final Map<String, Long> sums = new HashMap<>();
    private volatile GroupLag worst = GroupLag.getDefaultInstance();

    synchronized @Nullable PartitionLags of(int partition) {
        Report report = reports.get(partition);
        return report == null ? null : report.lags();
    }

    /** Ignores the report of a deposed leader. */
    synchronized void put(PartitionLags lags, long nowNanos) {
        PartitionLags before = of(lags.getPartition());
        if (before != null && before.getTerm() > lags.getTerm()) {
            return;
        }
        reports.put(lags.getPartition(), new Report(lags, nowNanos));
        replace(before == null ? List.of() : before.getGroupsList(), lags.getGroupsList());
    }

    synchronized void expire(long nowNanos) {
        for (Iterator<Report> all = reports.values().iterator(); all.hasNext(); ) {
            Report report = all.next();
            if (nowNanos - report.nanos() > KEPT_NANOS) {
                all.remove();
                replace(report.lags().getGroupsList(), List.of());
            }
        }
    }

    private void replace(List<GroupLag> before, List<GroupLag> after) {
        if (before.equals(after)) {
            return;
        }
        before.forEach(group -> sums.merge(group.getGroup(), -group.getLag(), Long::sum));
        after.forEach(group -> sums.merge(group.getGroup(), group.getLag(), Long::sum));
        sums.values().removeIf(sum -> sum == 0);
        worst = sums.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(TopicLags::lag)
                .orElse(GroupLag.getDefaultInstance());
    }

    /** The group with the greatest sum; a lag of 0 if none lags. */
    GroupLag worst() {
        return worst;
    }

    synchronized List<GroupLag> above(long limit) {
        return sums.entrySet().stream()
                .filter(sum -> sum.getValue() > limit)
                .map(TopicLags::lag)
                .toList();
    }

    static GroupLag lag(Map.Entry<String, Long> group) {
        return GroupLag.newBuilder()
                .setGroup(group.getKey())
                .setLag(group.getValue())
                .build();
    }
}
