package io.raftmq.broker.web.rest;

import io.raftmq.broker.monitor.stats.Backlog;
import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.GroupStats;
import io.raftmq.broker.monitor.stats.NodeStats;
import io.raftmq.broker.monitor.stats.PartitionStats;
import io.raftmq.broker.monitor.stats.SubscriptionStats;
import io.raftmq.broker.monitor.stats.TopicStats;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.client.FailureCode;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.cli.support.Json;
import io.raftmq.meta.model.Replica;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lists and lag from the cluster's statistics, which cost one call per node. Only the route's need protects them. */
final class FigureRoutes {

    private FigureRoutes() {}

    static void addTo(Operations api, Supplier<CompletableFuture<ClusterStats>> stats) {
        api.observe("listTopics", "/topics", "Lists the topics with their figures")
                .returnsPage("TopicSummary", in -> {
                    ClusterStats all = snapshot(stats);
                    return Page.of(in, all.topics(), TopicStats::name, FigureRoutes::topic, missingNodes(all));
                });
        api.observe("listGroups", "/groups", "Lists the consumer groups with their lag")
                .returnsPage("GroupSummary", in -> {
                    ClusterStats all = snapshot(stats);
                    return Page.of(in, all.groups(), GroupStats::name, FigureRoutes::group, missingNodes(all));
                });
        api.observe("listPartitions", "/partitions", "Lists all partitions with their leaders, replicas and offsets")
                .returnsPage("Partition", in -> {
                    ClusterStats all = snapshot(stats);
                    return Page.of(
                            in,
                            all.partitions().toList(),
                            each -> Page.key(each.topic(), each.partition()),
                            FigureRoutes::partition,
                            missingNodes(all));
                });
        api.observe(
                        "getLag",
                        "/groups/{group}/lag",
                        "Returns a group's lag, or 503 if a partition's figures are missing")
                .with("topic", "Only this topic; all its retained messages count if the group has not started")
                .returns("Lag", in -> {
                    ClusterStats all = snapshot(stats);
                    return lag(all, in.group(), in.text("topic"));
                });
    }

    /** Waits here, so that lists are not built on the statistics thread. */
    static ClusterStats snapshot(Supplier<CompletableFuture<ClusterStats>> stats) throws Exception {
        return stats.get().get(10, TimeUnit.SECONDS);
    }

    private static List<Integer> missingNodes(ClusterStats stats) {
        return stats.missingNodes().stream().map(NodeStats::id).toList();
    }

    private static Object topic(TopicStats topic) {
        return Json.map(
                "name", topic.name(),
                "partitions", topic.partitions().size(),
                "messages", topic.messages(),
                "bytes", topic.bytes(),
                "messagesInPerSecond", topic.rates().messagesIn(),
                "messagesOutPerSecond", topic.rates().messagesOut(),
                "groups", topic.groups().stream().map(SubscriptionStats::group).toList(),
                "lag", topic.backlog().lag(),
                "complete", topic.isComplete());
    }

    private static Object group(GroupStats group) {
        return Json.map(
                "group", group.name(),
                "mode",
                        group.registration()
                                .map(known -> known.mode().name())
                                .orElse(GroupDescription.Mode.QUEUE_BOUND.name()),
                "lag", group.backlog().lag(),
                "deadLetters", group.backlog().deadLetters(),
                "topics", topics(group),
                "complete", group.complete());
    }

    private static List<String> topics(GroupStats group) {
        return group.topics().stream().map(SubscriptionStats::topic).toList();
    }

    private static Object partition(PartitionStats partition) {
        boolean missing = partition.isMissing();
        return Json.map(
                "topic", partition.topic(),
                "partition", partition.partition(),
                "leader", partition.leader(),
                "term",
                        Math.max(
                                partition.placement().term(), partition.report().getTerm()),
                "replicas",
                        partition.placement().replicas().stream()
                                .map(Replica::node)
                                .toList(),
                "targetReplicas",
                        partition.placement().targets().stream()
                                .map(Replica::node)
                                .toList(),
                "logStartOffset", missing ? null : partition.report().getLogStartOffset(),
                "endOffset", missing ? null : partition.report().getEndOffset(),
                "bytes", missing ? null : partition.report().getBytes());
    }

    private static Object lag(ClusterStats stats, String name, @Nullable String topic) {
        if (topic != null) {
            SubscriptionStats one = stats.lag(name, topic)
                    .orElseThrow(() -> Output.unknown(FailureCode.UNKNOWN_TOPIC, "topic " + topic));
            requireComplete(one.complete(), stats, name);
            return lag(name, List.of(topic), one.backlog());
        }
        Optional<GroupStats> found = stats.group(name)
                .filter(group -> !group.topics().isEmpty()
                        || group.registration()
                                .filter(known -> !known.subscriptions().isEmpty())
                                .isPresent());
        // A missing partition may hold the only offsets of a group that never subscribed.
        requireComplete(found.map(GroupStats::complete).orElse(stats.isComplete()), stats, name);
        GroupStats group = found.orElseThrow(() -> new HttpError(
                404,
                FailureCode.UNKNOWN_GROUP.name(),
                "group " + name + " has no topics yet; add ?topic=TOPIC to count from the earliest message"));
        return lag(name, topics(group), group.backlog());
    }

    /** An autoscaler would take a partial sum for a reason to scale down. */
    private static void requireComplete(boolean complete, ClusterStats stats, String group) {
        if (!complete) {
            throw new HttpError(
                    503,
                    FailureCode.NOT_LEADER.name(),
                    "the lag of group " + group
                            + " is unknown because a partition has no leader that responds (missing nodes: "
                            + missingNodes(stats) + "); retry later");
        }
    }

    private static Object lag(String group, List<String> topics, Backlog backlog) {
        return Json.map(
                "group", group,
                "topics", topics,
                "lag", backlog.lag(),
                "active", backlog.ready() + backlog.inFlight(),
                "ready", backlog.ready(),
                "inFlight", backlog.inFlight(),
                "retrying", backlog.retrying(),
                "fifoWaiting", backlog.fifoWaiting(),
                "deadLetters", backlog.deadLetters(),
                "ageSeconds", backlog.lagSeconds());
    }
}
