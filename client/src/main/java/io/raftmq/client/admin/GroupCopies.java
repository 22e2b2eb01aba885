package io.raftmq.client.admin;

import io.raftmq.client.FailureCode;
import io.raftmq.client.GroupCopy;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.CopyGroupRequest;
import io.raftmq.client.wire.proto.CopyProgressRequest;
import io.raftmq.client.wire.proto.CopyProgressResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Copies groups: registers the copy, then has each partition copy the progress. */
final class GroupCopies {
    private final GroupCalls groups;
    private final TopicCalls topics;
    private final MetadataCalls metadata;
    private final LeaderCalls leaders;
    private final Duration patience;

    GroupCopies(GroupCalls groups, TopicCalls topics, MetadataCalls metadata, LeaderCalls leaders, Duration patience) {
        this.groups = groups;
        this.topics = topics;
        this.metadata = metadata;
        this.leaders = leaders;
        this.patience = patience;
    }

    /** @param at null = as it stands now */
    List<GroupCopy> copy(String source, String target, @Nullable Instant at) {
        GroupDescription group = groups.describe(source)
                .orElseThrow(() ->
                        new RaftMqException(FailureCode.UNKNOWN_GROUP, false, false, "there is no group " + source));
        List<TopicPartition> partitions = group.subscriptions().keySet().stream()
                .flatMap(topic -> topics.partitionsIfAny(topic).stream())
                .toList();
        CopyProgressRequest progress = CopyProgressRequest.newBuilder()
                .setSource(source)
                .setAtMs(at == null ? 0 : Math.max(1, at.toEpochMilli()))
                .build();
        if (groups.describe(target)
                .filter(known -> known.subscriptionVersion() > 0)
                .isEmpty()) {
            partitions.forEach(partition -> dryRun(partition, progress, target));
        }
        CopyGroupRequest request = CopyGroupRequest.newBuilder()
                .setSource(source)
                .setTarget(target)
                .setAtMs(progress.getAtMs())
                .build();
        boolean repeat = metadata.call(ApiKey.COPY_GROUP, request).getRepeat();
        List<GroupCopy> copies = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            CopyProgressResponse answer =
                    send(partition, progress.toBuilder().setTarget(target).setKeepExisting(repeat));
            Instant stateAt = answer.getAtMs() > 0 ? Instant.ofEpochMilli(answer.getAtMs()) : null;
            copies.add(new GroupCopy(partition, answer.getOffset(), stateAt));
        }
        return copies;
    }

    /** Finds refusals before anything is created, and the offsets of pull consumers, whose groups are not registered. */
    private void dryRun(TopicPartition partition, CopyProgressRequest progress, String target) {
        long existing;
        try {
            existing = send(partition, progress.toBuilder().setDryRunTarget(target))
                    .getOffset();
        } catch (RaftMqException e) {
            // An older broker misses the target. An invalid name is refused again by the next step.
            if (e.code() == FailureCode.INVALID_ARGUMENT || e.code() == FailureCode.INVALID_NAME) {
                return;
            }
            throw e;
        }
        if (existing >= 0) {
            throw new RaftMqException(
                    FailureCode.GROUP_EXISTS,
                    false,
                    false,
                    "group " + target + " is at offset " + existing + " of " + partition + ", and a copy of "
                            + progress.getSource() + " would overwrite that: choose another name");
        }
    }

    private CopyProgressResponse send(TopicPartition partition, CopyProgressRequest.Builder request) {
        request.setPartition(partition.partition());
        return Blocking.await(leaders.call(new LeaderCalls.Ask<>(
                        partition.topic(),
                        partition.partition(),
                        ApiKey.COPY_PROGRESS,
                        uid -> request.setTopicUid(uid).build(),
                        Duration.ZERO,
                        patience,
                        () -> true)))
                .header();
    }
}
