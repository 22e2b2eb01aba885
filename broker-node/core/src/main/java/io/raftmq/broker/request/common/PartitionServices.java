package io.raftmq.broker.request.common;

import io.raftmq.broker.config.Setting;
import io.raftmq.broker.request.quota.CatchUpPace;
import io.raftmq.broker.request.quota.LeaderShares;
import io.raftmq.broker.request.quota.ProcessorLoad;
import io.raftmq.meta.model.MetadataImage;
import java.util.function.Supplier;

/** What the handlers of partition requests share. */
public record PartitionServices(PartitionLookup lookup, GroupFilters groupFilters, FlowControl flow) {
    public static PartitionServices of(NodeServices node) {
        Supplier<MetadataImage> image = node.meta()::image;

        CatchUpPace pace = new CatchUpPace(
                node.config().limits().catchUpCpuPercent(),
                ProcessorLoad.ofThisMachine(),
                node.counters().sends(),
                node.monotonicNanos());
        node.settings().onChange(now -> pace.limit(now.integer(Setting.CATCH_UP_CPU_PERCENT)));
        return new PartitionServices(
                PartitionLookup.of(node),
                new GroupFilters(image, node.counters().refusals()),
                new FlowControl(
                        node.quotas(), image, new LeaderShares(image, node.config()::nodeId), pace, node.counters()));
    }
}
