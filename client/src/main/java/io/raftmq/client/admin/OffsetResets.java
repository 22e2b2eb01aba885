package io.raftmq.client.admin;

import io.raftmq.client.FailureCode;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.GroupDescription.Progress;
import io.raftmq.client.OffsetMove;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.consumer.OffsetCalls;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Moves consumer groups to other offsets. Not those that nobody has consumed with yet: where a group's progress is kept depends
 * on its mode, which comes with its first member, so that one would begin as if nothing had been said. Thread-safe.
 */
final class OffsetResets {
    /** Allows for clock skew, but not for a wrong time zone. */
    static final Duration MAX_AHEAD = Duration.ofMinutes(5);
    /** A date such as 20260131, or seconds or anything finer since 1970. */
    private static final Pattern LIKE_A_TIME = Pattern.compile("20\\d\\d[01]\\d[0-3]\\d|\\d{10,}");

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
        requirePast(to);
        requireBegun(group, topic);
        Map<TopicPartition, Long> offsetsNow = new LinkedHashMap<>();
        for (TopicPartition partition : topics.partitions(topic)) {
            offsetsNow.put(partition, move(request(group, partition), partition, to));
        }
        return offsetsNow;
    }

    long reset(String group, TopicPartition partition, StartFrom to) {
        requirePast(to);
        requireBegun(group, partition.topic());
        return move(request(group, partition), partition, to);
    }

    long reset(String group, TopicPartition partition, long offset) {
        requireBegun(group, partition.topic());
        requireOffset(progress(group, partition), offset);
        return send(partition, request(group, partition).setOffset(offset));
    }

    long resetLite(String group, TopicPartition partition, String liteTopic, StartFrom to) {
        requirePast(to);
        requireBegun(group, partition.topic());
        return move(request(group, partition).setLiteTopic(liteTopic), partition, to);
    }

    long resetLite(String group, TopicPartition partition, String liteTopic, long offset) {
        requireBegun(group, partition.topic());
        requireOffset(progress(group, partition), offset);
        return send(partition, request(group, partition).setLiteTopic(liteTopic).setOffset(offset));
    }

    List<OffsetMove> preview(String group, String topic, StartFrom to) {
        requirePast(to);
        requireBegun(group, topic);
        return topics.partitions(topic).stream()
                .map(partition -> planned(group, partition, to))
                .toList();
    }

    OffsetMove preview(String group, TopicPartition partition, StartFrom to) {
        requirePast(to);
        requireBegun(group, partition.topic());
        return planned(group, partition, to);
    }

    OffsetMove preview(String group, TopicPartition partition, long offset) {
        requireBegun(group, partition.topic());
        Progress before = progress(group, partition);
        requireOffset(before, offset);
        return clipped(before, offset);
    }

    private OffsetMove planned(String group, TopicPartition partition, StartFrom to) {
        long offset = offsets.list(partition, to).getOffset();
        return clipped(progress(group, partition), offset);
    }

    private static OffsetMove clipped(Progress before, long offset) {
        return new OffsetMove(before, Math.max(before.logStartOffset(), Math.min(before.endOffset(), offset)));
    }

    private Progress progress(String group, TopicPartition partition) {
        return Descriptions.progress(partition, Blocking.await(offsets.committed(group, partition)));
    }

    private static void requirePast(StartFrom to) {
        Instant time = to.time();
        Instant now = Instant.now();
        if (time != null && time.isAfter(now.plus(MAX_AHEAD))) {
            throw new RaftMqException(
                    FailureCode.INVALID_ARGUMENT,
                    false,
                    false,
                    time + " is in the future (it is " + now.truncatedTo(ChronoUnit.SECONDS)
                            + " now), so the whole backlog would be skipped: check the time zone, or reset to latest");
        }
    }

    /** The largest int and long are common ways to say "the end". */
    private static void requireOffset(Progress at, long offset) {
        if (offset > at.endOffset()
                && offset != Integer.MAX_VALUE
                && offset != Long.MAX_VALUE
                && LIKE_A_TIME.matcher(Long.toString(offset)).matches()) {
            throw new RaftMqException(
                    FailureCode.OFFSET_OUT_OF_RANGE,
                    false,
                    false,
                    "offset " + offset + " is beyond the end of " + at.partition() + " (" + at.endOffset()
                            + ") and looks like a time: give a time as in 2026-01-31T12:00:00Z (StartFrom.time), or reset to latest");
        }
    }

    private void requireBegun(String group, String topic) {
        // One that only has settings has no subscriptions, of whatever version.
        GroupDescription registered = groups.describe(group)
                .filter(known -> known.subscriptionVersion() > 0)
                .orElse(null);
        if (registered != null
                && !registered.subscriptions().containsKey(topic)
                && !isKeptByPullConsumers(group, topic)) {
            throw new RaftMqException(
                    FailureCode.INVALID_ARGUMENT,
                    false,
                    false,
                    "group " + group + " does not subscribe to topic " + topic
                            + ", so there is nothing to reset; its topics are "
                            + new TreeSet<>(registered.subscriptions().keySet()));
        }
        if (registered == null && !isKeptByPullConsumers(group, topic)) {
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

    private long move(ResetOffsetRequest.Builder request, TopicPartition partition, StartFrom to) {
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
                        Duration.ZERO,
                        patience,
                        () -> true)))
                .header()
                .getOffset();
    }
}
