package io.raftmq.client.admin;

import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.consumer.OffsetCalls;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import io.raftmq.client.wire.proto.ResetOffsetResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Moves consumer groups to other offsets. Not those that nobody has consumed with yet: where a group's progress is kept depends
 * on its mode, which comes with its first member, so that one would begin as if nothing had been said. Thread-safe.
 */
final class OffsetResets {
    private final TopicCalls topics;
    private final GroupCalls groups;
    private final OffsetCalls offsets;
    private final LeaderCalls leaders;
    private final Duration patience;

    OffsetResets(TopicCalls topics, GroupCalls groups, LeaderCalls leaders, Duration patience) {
        this.topics = topics;
        this.groups = groups;
        this.offsets = new OffsetCalls(leaders, patience);
        this.leaders = leaders;
        this.patience = patience;
    }

    Map<TopicPartition, Long> reset(String group, String topic, StartFrom to) {
        requireBegun(group, topic);
        Map<TopicPartition, Long> offsetsNow = new LinkedHashMap<>();
        for (TopicPartition partition : topics.partitions(topic)) {
            offsetsNow.put(partition, move(group, partition, to));
        }
        return offsetsNow;
    }

    long reset(String group, TopicPartition partition, StartFrom to) {
        requireBegun(group, partition.topic());
        return move(group, partition, to);
    }

    long reset(String group, TopicPartition partition, long offset) {
        requireBegun(group, partition.topic());
        return send(partition, request(group, partition).setOffset(offset));
    }

    private void requireBegun(String group, String topic) {
        // One that only has settings has no subscriptions, of whatever version.
        boolean registered = groups.describe(group)
                .filter(known -> known.subscriptionVersion() > 0)
                .isPresent();
        if (!registered && !isKeptByPullConsumers(group, topic)) {
            throw new RaftMqException(
                    FailureCode.UNKNOWN_GROUP,
                    false,
                    false,
                    "group " + group
                            + " has had no consumer yet, so there is nothing to reset: set startFrom on its first"
                            + " consumer, or reset the group after one has started");
        }
    }

    /** They register nothing, so the offsets they committed are all that is known of their group. */
    private boolean isKeptByPullConsumers(String group, String topic) {
        List<CompletableFuture<FetchOffsetResponse>> answers = topics.partitions(topic).stream()
                .map(partition -> offsets.committed(group, partition))
                .toList();
        return answers.stream()
                .map(Blocking::await)
                // A shared group's progress is what is left of one that was just deleted.
                .anyMatch(answer -> !answer.hasShared() && answer.getOffset() >= 0);
    }

    private long move(String group, TopicPartition partition, StartFrom to) {
        ResetOffsetRequest.Builder request = request(group, partition);
        Instant time = to.time();
        switch (to.kind()) {
            case EARLIEST -> request.setEarliest(true);
            case LATEST -> request.setLatest(true);
            case TIME -> request.setTimeMs(time == null ? 0 : time.toEpochMilli());
        }
        return send(partition, request);
    }

    private static ResetOffsetRequest.Builder request(String group, TopicPartition partition) {
        return ResetOffsetRequest.newBuilder().setGroup(group).setPartition(partition.partition());
    }

    private long send(TopicPartition partition, ResetOffsetRequest.Builder request) {
        return Blocking.await(leaders.call(new LeaderCalls.Ask<>(
                        partition.topic(),
                        partition.partition(),
                        ApiKey.RESET_OFFSET,
                        uid -> request.setTopicUid(uid).build(),
                        ResetOffsetResponse.parser(),
                        Duration.ZERO,
                        patience,
                        () -> true)))
                .header()
                .getOffset();
    }
}
