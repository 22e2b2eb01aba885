package io.raftmq.client.admin;

import io.raftmq.client.Deletion;
import io.raftmq.client.FailureCode;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.Reply;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.TrimPartitionRequest;
import io.raftmq.client.wire.proto.TrimPartitionResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Previews deletions in a topic, and trims it. A plan is the topic's uid and an offset per partition: {@code 7,0:120,1:95}. Thread-safe. */
final class TrimCalls {
    private static final int TRIM_LEVEL = 4;
    private static final int IN_FLIGHT = 128;
    /** A topic with an offline partition must still be easy to delete. */
    private static final Duration BRIEF_WAIT = Duration.ofSeconds(5);

    private final TopicCalls topics;
    private final LeaderCalls leaders;
    private final Duration patience;

    TrimCalls(TopicCalls topics, LeaderCalls leaders, Duration patience) {
        this.topics = topics;
        this.leaders = leaders;
        this.patience = patience;
    }

    Deletion previewDelete(String name) {
        return survey(topics.known(name), TrimPartitionRequest.newBuilder().setWholeTopic(true));
    }

    Deletion previewRetention(String name, TopicSettings change) {
        TopicDescription topic = topics.known(name);
        Duration time = Objects.requireNonNull(
                change.retention() != null
                        ? change.retention()
                        : topic.settings().retention());
        long bytes = Objects.requireNonNull(
                change.retentionBytes() != null
                        ? change.retentionBytes()
                        : topic.settings().retentionBytes());
        return survey(
                topic,
                TrimPartitionRequest.newBuilder()
                        .setRetentionMs(time.isNegative() ? -1 : time.toMillis())
                        .setRetentionBytes(bytes));
    }

    Deletion previewTrim(String name, @Nullable Integer partition, StartFrom before) {
        Instant time = before.time();
        if (time != null && time.isAfter(Instant.now().plus(OffsetResets.MAX_AHEAD))) {
            throw new RaftMqException(
                    FailureCode.INVALID_ARGUMENT,
                    false,
                    false,
                    time
                            + " is in the future, so every message would be deleted: check the time zone, or empty the topic");
        }
        long timeMs = time != null ? time.toEpochMilli() : before.kind() == StartFrom.Kind.LATEST ? Long.MAX_VALUE : 0;
        return plan(name, partition, TrimPartitionRequest.newBuilder().setBeforeTimeMs(timeMs));
    }

    Deletion previewTrim(TopicPartition at, long offset) {
        return plan(
                at.topic(), at.partition(), TrimPartitionRequest.newBuilder().setBeforeOffset(offset));
    }

    Deletion trim(String name, String plan) {
        TopicDescription topic = trimmable(name);
        List<TrimPartitionRequest> requests = parse(plan, topic);
        // So that a wrong offset or a partition without a leader is found before anything is deleted.
        askAll(name, ApiKey.PREVIEW_DELETION, requests);
        try {
            return new Deletion(askAll(name, ApiKey.TRIM_PARTITION, requests), List.of(), plan);
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.FORBIDDEN) {
                throw e;
            }
            String reason = String.valueOf(e.getMessage()).replaceFirst("^" + e.code() + ": ", "");
            throw new RaftMqException(
                    e.code(), e.retryable(), true, reason + "; to finish the trim, repeat it with the plan " + plan, e);
        }
    }

    private TopicDescription trimmable(String name) {
        topics.requireUpgraded("trimming a topic", TRIM_LEVEL, List.of(name));
        return topics.known(name);
    }

    private Deletion plan(String name, @Nullable Integer only, TrimPartitionRequest.Builder what) {
        TopicDescription topic = trimmable(name);
        List<TrimPartitionRequest> requests = forEachPartition(topic, what);
        if (only != null && only >= requests.size()) {
            throw new RaftMqException(
                    FailureCode.UNKNOWN_PARTITION, false, false, "topic " + name + " has no partition " + only);
        }
        List<Deletion.Partition> found =
                askAll(name, ApiKey.PREVIEW_DELETION, only == null ? requests : List.of(requests.get(only)));
        StringBuilder plan = new StringBuilder().append(topic.uid());
        found.forEach(
                each -> plan.append(',').append(each.partition()).append(':').append(each.offset()));
        return new Deletion(found, List.of(), plan.toString());
    }

    private static List<TrimPartitionRequest> parse(String plan, TopicDescription topic) {
        String[] parts = plan.strip().split(",", -1);
        Map<Integer, TrimPartitionRequest> requests = new TreeMap<>();
        for (int i = 1; i < parts.length && parts[i].matches("\\d{1,4}:\\d{1,18}"); i++) {
            String[] pair = parts[i].split(":", -1);
            int partition = Integer.parseInt(pair[0]);
            requests.put(
                    partition,
                    TrimPartitionRequest.newBuilder()
                            .setTopicUid(topic.uid())
                            .setPartition(partition)
                            .setBeforeOffset(Long.parseLong(pair[1]))
                            .build());
        }
        if (requests.isEmpty() || requests.size() < parts.length - 1) {
            throw new IllegalArgumentException("the plan is not valid; copy it from a dry run");
        } else if (!parts[0].equals(Long.toString(topic.uid()))) {
            throw new IllegalArgumentException("the plan was made for another topic, or " + topic.name()
                    + " was recreated since; nothing was deleted");
        }
        return List.copyOf(requests.values());
    }

    private static List<TrimPartitionRequest> forEachPartition(
            TopicDescription topic, TrimPartitionRequest.Builder what) {
        return topic.partitions().stream()
                .map(each -> what.setTopicUid(topic.uid())
                        .setPartition(each.partition())
                        .build())
                .toList();
    }

    private Deletion survey(TopicDescription topic, TrimPartitionRequest.Builder what) {
        List<TopicPartition> unavailable = new ArrayList<>();
        NavigableMap<Integer, TrimPartitionResponse> found =
                ask(topic.name(), ApiKey.PREVIEW_DELETION, forEachPartition(topic, what), unavailable);
        Map.Entry<Integer, TrimPartitionResponse> first = found.firstEntry();
        if (first != null && first.getValue().getRetriesMs() > 0) {
            found.put(first.getKey(), withRetries(first.getValue(), topic.name(), unavailable));
        }
        return new Deletion(partitions(found), unavailable, "");
    }

    /** Adds the waiting retries of classic groups that only this topic's retention has kept. */
    private TrimPartitionResponse withRetries(
            TrimPartitionResponse loss, String topic, List<TopicPartition> unavailable) {
        TrimPartitionResponse.Builder all = loss.toBuilder();
        TrimPartitionRequest.Builder what = TrimPartitionRequest.newBuilder().setRetriesMs(loss.getRetriesMs());
        for (String name : topics.list()) {
            if (SystemTopic.RETRY.matches(name) && !name.equals(topic)) {
                topics.describe(name)
                        .ifPresent(retries -> ask(
                                        name, ApiKey.PREVIEW_DELETION, forEachPartition(retries, what), unavailable)
                                .values()
                                .forEach(each -> all.addAllGroups(each.getGroupsList())));
            }
        }
        return all.build();
    }

    private List<Deletion.Partition> askAll(
            String topic,
            ApiKey<TrimPartitionRequest, TrimPartitionResponse> api,
            List<TrimPartitionRequest> requests) {
        return partitions(ask(topic, api, requests, null));
    }

    /** @param unavailable receives the partitions that do not respond soon; null if all must respond */
    private NavigableMap<Integer, TrimPartitionResponse> ask(
            String topic,
            ApiKey<TrimPartitionRequest, TrimPartitionResponse> api,
            List<TrimPartitionRequest> requests,
            @Nullable List<TopicPartition> unavailable) {
        NavigableMap<Integer, TrimPartitionResponse> found = new TreeMap<>();
        for (int from = 0; from < requests.size(); from += IN_FLIGHT) {
            List<TrimPartitionRequest> window = requests.subList(from, Math.min(requests.size(), from + IN_FLIGHT));
            Duration wait = unavailable == null || patience.compareTo(BRIEF_WAIT) < 0
                    ? patience
                    : BRIEF_WAIT.dividedBy(unavailable.isEmpty() ? 1 : 10);
            var answers = window.stream()
                    .map(request -> send(topic, api, request, wait))
                    .toList();
            for (int i = 0; i < window.size(); i++) {
                int partition = window.get(i).getPartition();
                try {
                    found.put(partition, Blocking.await(answers.get(i)).header());
                } catch (RaftMqException e) {
                    // A leader of 0.3.0 cannot count retries, and their topic may have gone meanwhile.
                    boolean optional = window.get(i).hasRetriesMs()
                            && (e.code() == FailureCode.INVALID_ARGUMENT || e.code() == FailureCode.UNKNOWN_TOPIC);
                    if (unavailable == null || !(e.retryable() || optional || e.code() == FailureCode.DAMAGED_DATA)) {
                        throw e;
                    }
                    unavailable.add(new TopicPartition(topic, partition));
                }
            }
        }
        return found;
    }

    private CompletableFuture<Reply<TrimPartitionResponse>> send(
            String topic,
            ApiKey<TrimPartitionRequest, TrimPartitionResponse> api,
            TrimPartitionRequest request,
            Duration wait) {
        LeaderCalls.Tie tie = new LeaderCalls.Tie(request.getTopicUid(), FailureCode.UNKNOWN_TOPIC);
        return leaders.call(new LeaderCalls.Ask<>(
                topic, tie, request.getPartition(), api, uid -> request, Duration.ZERO, wait, () -> true));
    }

    private static List<Deletion.Partition> partitions(Map<Integer, TrimPartitionResponse> responses) {
        return responses.entrySet().stream()
                .map(each -> partition(each.getKey(), each.getValue()))
                .toList();
    }

    private static Deletion.Partition partition(int number, TrimPartitionResponse answer) {
        return new Deletion.Partition(
                number,
                answer.getLogStartOffset(),
                answer.getOffset(),
                answer.getEndOffset(),
                answer.getTimers(),
                answer.getTransactions(),
                answer.getGroupsList().stream()
                        .map(group ->
                                new PartitionUsage.Group(group.getGroup(), group.getLag(), group.getDeadLetters()))
                        .toList());
    }
}
