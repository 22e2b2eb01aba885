package io.raftmq.broker.request.common;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.replica.host.Quarantine;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.proto.LeaderHint;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the partition that a request names, or answers why it is not served here. */
public final class PartitionLookup {
    private static final int RETRY_DAMAGED_MS = 1_000;

    private final Partitions hosted;
    private final Quarantine quarantine;
    private final Supplier<MetadataImage> image;

    public static PartitionLookup of(NodeServices node) {
        return new PartitionLookup(node.partitions(), node.quarantine(), node.meta()::image);
    }

    PartitionLookup(Partitions hosted, Quarantine quarantine, Supplier<MetadataImage> image) {
        this.quarantine = quarantine;
        this.hosted = hosted;
        this.image = image;
    }

    public MetadataImage image() {
        return image.get();
    }

    /** The version of a group's subscriptions as this node knows it; 0 if it knows no such group. */
    public long subscriptionVersion(String group) {
        return image.get().group(group).map(ConsumerGroup::version).orElse(0L);
    }

    /** Whether the group was subscribed before there was that partition, and misses what it does not begin with. */
    public boolean isAwaited(String group, long topicUid, int partition) {
        MetadataImage now = image.get();
        Topic topic = now.topic(topicUid).orElse(null);
        return topic != null
                && now.group(group)
                        .map(known -> known.awaited(topic, partition))
                        .orElse(false);
    }

    /** The partition's replica on this node; or null, and the call is failed. */
    public @Nullable PartitionRuntime find(Call call, long topicUid, int partition) {
        if (topicUid < 1 || partition < 0) {
            call.fail(
                    topicUid < 1 ? ErrorCode.UNKNOWN_TOPIC : ErrorCode.UNKNOWN_PARTITION,
                    "invalid topic uid or partition number");
            return null;
        }
        GroupId id = new GroupId(topicUid, partition);
        PartitionRuntime runtime = hosted.get(id);
        MetadataImage now = image.get();
        // A replica may outlive its topic for a while.
        if (runtime == null || now.wasDeleted(topicUid) || quarantine.isDamaged(id)) {
            refuse(call, now, id);
            return null;
        }
        return runtime;
    }

    /** As {@link #find}, for the partition that must be the one that holds the claims of a group's key. */
    public @Nullable PartitionRuntime findClaims(Call call, long topicUid, int partition, String group, String key) {
        return findClaims(call, topicUid, partition, group, Stream.of(key));
    }

    /** As {@link #find}, for the partition that must hold the claims of all these keys. */
    public @Nullable PartitionRuntime findClaims(
            Call call, long topicUid, int partition, String group, Stream<String> keys) {
        Topic topic = image.get().topic(topicUid).orElse(null);
        if (topic != null) {
            keys.mapToInt(key -> KeyedPartition.ofClaim(group, key, topic.firstPartitions()))
                    .filter(home -> home != partition)
                    .findFirst()
                    .ifPresent(home -> {
                        throw new InvalidRequestException(
                                ErrorCode.INVALID_ARGUMENT,
                                "the claims of that key are in partition " + home + " of topic " + topic.name()
                                        + ", not in partition " + partition);
                    });
        }
        return find(call, topicUid, partition);
    }

    private void refuse(Call call, MetadataImage image, GroupId id) {
        Topic topic = image.topic(id.topicUid()).orElse(null);
        if (topic == null) {
            call.fail(ErrorCode.UNKNOWN_TOPIC, "no topic has uid " + id.topicUid() + "; it may have been deleted");
            return;
        }
        Partition partition = image.partition(id).orElse(null);
        if (partition == null) {
            call.fail(
                    ErrorCode.UNKNOWN_PARTITION,
                    "topic " + topic.name() + " has partitions 0 to " + (topic.partitions() - 1) + ", not "
                            + id.partition());
            return;
        }
        boolean quarantined = quarantine.isDamaged(id);
        String name = "partition " + id.partition() + " of topic " + topic.name();
        if (partition.isOffline()) {
            call.fail(Failures.of(
                    ErrorCode.DAMAGED_DATA,
                    name + " is offline: a recovery found no usable copy. Restore it from a backup",
                    RETRY_DAMAGED_MS));
            return;
        }
        if (quarantined && quarantine.isOnlyReplica(partition)) {
            call.fail(Failures.of(
                    ErrorCode.DAMAGED_DATA,
                    "the only replica of " + name
                            + " is corrupt and quarantined; see the node's /health/ready for the reason",
                    RETRY_DAMAGED_MS));
            return;
        }
        String why = quarantined
                ? "this node's replica of " + name + " is quarantined"
                : "this node has no replica of partition " + id;
        LeaderHint hint = image.node(partition.leader())
                .map(node -> hint(node, partition.term()))
                .orElse(null);
        call.fail(Failures.notLeader(ErrorCode.NOT_LEADER, why, hint, false));
    }

    private static LeaderHint hint(Node node, long term) {
        return LeaderHint.newBuilder()
                .setNodeId(node.id())
                .setHost(node.client().host())
                .setPort(node.client().port())
                .setTerm(term)
                .build();
    }

    /** Names a partition for the log. */
    public String describe(long topicUid, int partition) {
        return "partition " + partition + " of topic "
                + image().topic(topicUid).map(Topic::name).orElse("(deleted)");
    }
}
