package io.raftmq.broker.monitor.stats;

import io.raftmq.broker.config.Setting;
import io.raftmq.client.wire.proto.LimitUse;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.state.ImageUsage;
import java.time.Duration;
import java.util.List;

/** Measures all limits for a node's report. Used by one thread. */
final class LimitSampler {
    /** The default retention. A slower pass leaves data unchecked for its whole life. */
    private static final Duration LONGEST_SCRUB = Duration.ofDays(3);

    private final StatsSources node;
    private final LedPartitions partitions;
    private final ImageUsage metadata = new ImageUsage();

    LimitSampler(StatsSources node, LedPartitions partitions) {
        this.node = node;
        this.partitions = partitions;
    }

    List<LimitUse> sample(MetadataImage image, long storedBytes) {
        LimitUsage usage = new LimitUsage();
        metadata.measure(image, usage);
        partitions.measure(image, usage);
        node.counters().limits().measure(usage);
        usage.add(
                Limit.REPLICAS,
                node.partitions().all().size(),
                node.config().limits().replicaLimit());
        if (node.config().storage().scrubInterval().toMillis() > 0) {
            double rate = (double) node.settings().current().number(Setting.SCRUB_RATE);
            usage.add(Limit.SCRUB_BYTES, storedBytes, (long) (rate * LONGEST_SCRUB.toSeconds()));
        }
        return usage.uses().stream().map(LimitSampler::wire).toList();
    }

    private static LimitUse wire(LimitUsage.Use use) {
        return LimitUse.newBuilder()
                .setLimit(use.limit().id())
                .setUsed(use.used())
                .setMax(use.max())
                .setSubject(use.subject())
                .setUnit(use.limit().unit())
                .setAdvice(use.limit().advice())
                .build();
    }
}
