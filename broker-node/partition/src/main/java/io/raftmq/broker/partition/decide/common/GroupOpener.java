package io.raftmq.broker.partition.decide.common;

import io.raftmq.broker.partition.format.PartitionRecord.OpenGroup;
import io.raftmq.broker.partition.format.PartitionRecord.RaiseSubscription;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.record.FeatureLevel;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds groups in the view ahead, and opens new ones. Their number is limited only below feature level 4. */
public final class GroupOpener {
    private static final int RETRY_AFTER_MS = 1_000;

    private final Pipeline pipeline;

    private final EvictionDecider evictions;
    private final LimitWarnings warnings;
    private final Function<String, GroupSettings> settings;

    public GroupOpener(
            Pipeline pipeline,
            EvictionDecider evictions,
            LimitWarnings warnings,
            Function<String, GroupSettings> settings) {
        this.settings = settings;
        this.evictions = evictions;
        this.warnings = warnings;
        this.pipeline = pipeline;
    }

    public @Nullable ConsumerGroup find(String name) {
        PartitionState view = pipeline.view();
        return view.groups.use(name, view.head.logStart(), view.head.groupTimeMs());
    }

    /** Whether the group has a position for each lite topic, or will have when it starts here. */
    public boolean isLite(String name) {
        ConsumerGroup group = find(name);
        return group != null && (group.isLite() || group.committed() != null)
                ? group.isLite()
                : settings.apply(name).attributes().lite().isSelective();
    }

    /** Refuses a lite group whatever needs a single position; null for other groups. */
    public <A> Decision.@Nullable Refused<A> refuseLite(String name, String consequence) {
        return isLite(name)
                ? new Decision.Refused<>(
                        ErrorCode.WRONG_GROUP_MODE,
                        "group " + name + " has a position for each lite topic, so " + consequence,
                        0)
                : null;
    }

    public <A> Decision.@Nullable Refused<A> refuseLiteOffsets(String name) {
        return refuseLite(name, "consumers that commit offsets cannot use it; give them another group");
    }

    public boolean isFull() {
        return pipeline.view().groups.size() >= pipeline.limits().maxGroups() && !evictions.isEnabled();
    }

    public <A> Decision.Refused<A> tooManyGroups() {
        String reason =
                "the partition has reached its limit of " + pipeline.limits().maxGroups()
                        + " consumer groups; delete unused ones, or raise the cluster's feature level to "
                        + FeatureLevel.DORMANT_GROUPS + ", which has no such limit";
        warnings.warn("group limit", reason, pipeline.view().head.groupTimeMs());
        return new Decision.Refused<>(ErrorCode.BUSY, reason, RETRY_AFTER_MS);
    }

    /**
     * The group, opened if need be; null if there is no room for another. Its subscription version is raised to
     * {@code version}, by which a later leader can tell whether the group was deleted.
     */
    public @Nullable ConsumerGroup findOrOpen(String name, long version, long timeMs) {
        ConsumerGroup group = find(name);
        if (group == null) {
            if (isFull()) {
                return null;
            }
            group = open(name, timeMs);
        }
        if (version > group.subscriptionVersion()) {
            pipeline.append(new RaiseSubscription(group.number(), version), timeMs);
        }
        return group;
    }

    /** Opens a group that is not there yet. */
    public ConsumerGroup open(String name, long timeMs) {
        evictions.beforeOpen(timeMs);
        pipeline.append(new OpenGroup(name), timeMs);
        ConsumerGroup opened = find(name);
        if (opened == null) {
            throw new IllegalStateException("group " + name + " is missing after it was opened");
        }
        return opened;
    }
}
