package io.raftmq.broker.admin;

import static io.raftmq.broker.admin.Meters.LED_HERE;

import io.prometheus.metrics.model.snapshots.Labels;
import io.raftmq.broker.monitor.stats.NodeStats;
import io.raftmq.client.wire.BestCopy;
import io.raftmq.client.wire.proto.StandbyCopy;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** How far the standby site is behind the groups that this node leads. All are 0 without a standby site. */
final class StandbyMetrics {
    private StandbyMetrics() {}

    static void add(Families to, NodeStats self, MetadataImage image) {
        Map<GroupId, StandbyCopy> best = new HashMap<>();
        self.report().getStandbyCopiesList().stream()
                .filter(StandbyCopy::hasLagBytes)
                .forEach(copy -> best.merge(new GroupId(copy.getTopicUid(), copy.getPartition()), copy, BestCopy::of));
        Map<Labels, Collection<StandbyCopy>> row = Map.of(Labels.EMPTY, best.values());
        to.gauge(
                "raftmq_standby_lag_seconds",
                "Age of the oldest entry that the standby site is known to lack" + LED_HERE,
                row,
                copies -> copies.stream().mapToLong(StandbyCopy::getLagMs).max().orElse(0) / 1_000.0);
        to.gauge(
                "raftmq_standby_lag_bytes",
                "Estimated size of the entries that the standby site is known to lack" + LED_HERE,
                row,
                copies -> copies.stream().mapToDouble(StandbyCopy::getLagBytes).sum());
        long incomplete = !image.sites().hasStandby()
                ? 0
                : self.led().stream()
                        .filter(led -> image.topic(led.topic())
                                .filter(topic -> topic.config().standbyReplicas() > 0)
                                .isPresent())
                        .map(led -> best.getOrDefault(led.placement().id(), StandbyCopy.getDefaultInstance()))
                        .filter(copy -> !copy.getComplete() || !copy.hasLagMs())
                        .count();
        to.gauge(
                "raftmq_standby_incomplete_partitions",
                "Partitions this node leads whose standby copy is missing, incomplete or of unknown lag",
                Map.of(Labels.EMPTY, incomplete),
                Long::doubleValue);
    }
}
