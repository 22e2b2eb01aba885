package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import io.raftmq.meta.record.FeatureLevel;
import java.util.List;

/** Measures a partition's state against its limits. It reads only counts, and only of the groups in memory. */
public final class LimitMeter {
    private LimitMeter() {}

    public static List<LimitUsage.Use> of(PartitionLeader leader) {
        PartitionState state = leader.pipeline().view();
        PartitionLimits limits = leader.pipeline().limits();
        LimitUsage usage = new LimitUsage();
        usage.add(
                Limit.TRANSACTIONS,
                state.transactions.size(),
                limits.transactions().maxOpen());
        usage.add(Limit.PRODUCERS, state.producers.size(), limits.maxProducers());
        usage.add(Limit.PARTITION_GROUPS, state.groups.size(), limits.maxGroups());
        for (ConsumerGroup group : state.groups.all()) {
            new TableRoom(group, limits).measure(usage);
            if (group.isLite()) {
                usage.add(
                        Limit.LITE_SUBSCRIPTIONS,
                        state.lite.subscriptions.count(group.number()),
                        LiteSync.MAX_GROUP_SUBSCRIPTIONS,
                        () -> "group " + group.name());
            }
            usage.add(
                    Limit.MEMBER_OFFSETS,
                    state.members.resident(group.number()),
                    MemberDecider.MAX_MEMBERS,
                    () -> "group " + group.name());
        }
        return usage.uses();
    }

    /** False for a limit that this feature level has lifted. */
    public static boolean applies(Limit limit, int featureLevel) {
        return switch (limit) {
            case PARTITION_GROUPS -> featureLevel < FeatureLevel.DORMANT_GROUPS;
            case PARKED_MESSAGES -> featureLevel < FeatureLevel.SPILLED_TAILS;
            default -> true;
        };
    }
}
