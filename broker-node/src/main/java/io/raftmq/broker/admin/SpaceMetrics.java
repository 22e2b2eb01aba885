package io.raftmq.broker.admin;

import io.prometheus.metrics.model.snapshots.Labels;
import io.raftmq.broker.metrics.EarlyDeletions;
import io.raftmq.client.wire.proto.DiskState;
import java.util.HashMap;
import java.util.Map;

/** The room on the node's disk, and what was done for lack of it. */
final class SpaceMetrics {
    private SpaceMetrics() {}

    static void add(Families to, NodeView node) {
        Map<Labels, DiskState> disk = Map.of(Labels.EMPTY, node.pressure().state());
        to.gauge(
                "raftmq_disk_room_bytes",
                "Bytes that copies may still write below disk.trim.percent",
                disk,
                DiskState::getRoomBytes);
        to.gauge(
                "raftmq_disk_time_left_seconds",
                "Time until disk.trim.percent at the recent growth; infinite without growth, 0 above it",
                disk,
                state -> state.getSecondsLeft() > 0 || state.getShortOfSpace()
                        ? (double) state.getSecondsLeft()
                        : Double.POSITIVE_INFINITY);
        to.gauge(
                "raftmq_disk_waiting_replicas",
                "Replicas that are paused for lack of space, or wait to be copied back to this node",
                disk,
                state -> state.getPausedReplicas() + state.getAbsentReplicas());

        EarlyDeletions deletions = node.counters().earlyDeletions();
        to.counter(
                "raftmq_disk_deleted_messages",
                "Messages deleted for lack of space before their retention ended" + Meters.LED_HERE,
                Map.of(
                        Labels.of("consumed", "true"),
                        deletions.consumed(),
                        Labels.of("consumed", "false"),
                        deletions.unconsumed()),
                Long::doubleValue);
        Map<Labels, Long> lost = new HashMap<>();
        lost.put(Labels.of("topic", "", "group", ""), 0L); // the metric exists before the first loss
        deletions.newestFirst().stream()
                .filter(row -> !row.getGroup().isEmpty())
                .forEach(row ->
                        lost.put(Labels.of("topic", row.getTopic(), "group", row.getGroup()), row.getUnconsumed()));
        to.counter(
                "raftmq_disk_lost_messages",
                "Messages deleted for lack of space before the group consumed them" + Meters.LED_HERE,
                lost,
                Long::doubleValue);
    }
}
