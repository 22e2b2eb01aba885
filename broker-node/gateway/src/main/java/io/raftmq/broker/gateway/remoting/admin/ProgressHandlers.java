package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.route.QueueTables;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.ListOffsetsResponse;
import io.raftmq.client.wire.proto.TrafficReport;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The offsets of topics and the lag of groups. The name server port reports no queues, or tools would count them twice. */
final class ProgressHandlers {
    private static final int GET_TOPIC_STATS_INFO = 202;
    private static final int GET_CONSUME_STATS = 208;
    private static final int QUERY_TOPIC_CONSUME_BY_WHO = 300;
    private static final int GET_BROKER_CONSUME_STATS = 317;
    private static final int QUERY_TOPICS_BY_CONSUMER = 343;

    private final GatewayContext context;
    private final Catalog catalog;
    private final ClusterTraffic traffic;

    ProgressHandlers(GatewayContext context, Catalog catalog, ClusterTraffic traffic) {
        this.context = context;
        this.catalog = catalog;
        this.traffic = traffic;
    }

    void register(CommandTable table) {
        table.register(GET_TOPIC_STATS_INFO, this::topicStats);
        table.register(GET_CONSUME_STATS, this::consumeStats);
        table.register(GET_BROKER_CONSUME_STATS, this::brokerConsumeStats);
        table.register(QUERY_TOPIC_CONSUME_BY_WHO, this::groupsOfTopic);
        table.register(QUERY_TOPICS_BY_CONSUMER, this::topicsOfGroup);
    }

    private CompletableFuture<Command> topicStats(Exchange exchange) {
        String name = exchange.request().text("topic");
        exchange.requireReceive(TopicNames.toNative(name));
        if (exchange.connection().isNameServerPort()) {
            return Bodies.completed(exchange, QueueTables.offsetTable(List.of()));
        }
        return catalog.catchUp(exchange).thenCompose(image -> {
            Topic topic = image.topic(TopicNames.toNative(name)).orElse(null);
            if (topic == null && !TopicNames.isImplicit(name)) {
                throw Topics.missing(name);
            }
            if (topic == null) {
                return Bodies.completed(
                        exchange,
                        QueueTables.offsetTable(List.of(bounds(name, 0, ListOffsetsResponse.getDefaultInstance()))));
            }
            return FanOut.partitions(
                            topic.partitions(),
                            exchange.connection().loop(),
                            partition -> bounds(exchange, topic, partition))
                    .thenCombine(
                            traffic.of(exchange, topic.uid(), ""),
                            (queues, reports) -> Bodies.response(
                                    exchange,
                                    QueueTables.offsetTable(queues)
                                            .put(
                                                    "topicPutTps",
                                                    ClusterTraffic.sum(
                                                                    reports,
                                                                    report -> report.getStored()
                                                                            .getMinute())
                                                            .getPerSecond())));
        });
    }

    private static CompletableFuture<String> bounds(Exchange exchange, Topic topic, int partition) {
        return QueueProgress.bounds(exchange, topic, partition)
                .thenApply(found -> bounds(TopicNames.toClient(topic.name()), partition, found));
    }

    private static String bounds(String topic, int partition, ListOffsetsResponse found) {
        ObjectNode offsets = JsonBody.object()
                .put("minOffset", found.getLogStartOffset())
                .put("maxOffset", found.getEndOffset())
                .put("lastUpdateTimestamp", found.getLastStoreTimeMs());
        return QueueTables.entry(topic, partition, offsets);
    }

    private CompletableFuture<Command> consumeStats(Exchange exchange) {
        Command request = exchange.request();
        String group = request.text("consumerGroup");
        exchange.requireGroup(group);
        if (exchange.connection().isNameServerPort()) {
            return Bodies.completed(exchange, QueueTables.offsetTable(List.of()));
        }
        Set<String> wanted = Arrays.stream(
                        (request.text("topic", "") + ";" + request.text("topicList", "")).split(";", -1))
                .filter(name -> !name.isBlank())
                .map(TopicNames::toNative)
                .collect(Collectors.toSet());
        wanted.forEach(exchange::requireReceive);
        CompletableFuture<List<TopicProgress>> progress =
                wanted.isEmpty() ? startedTopics(exchange, group) : namedTopics(exchange, group, wanted);
        return progress.thenApply(topics -> Bodies.response(exchange, TopicProgress.consumeStats(topics)));
    }

    /** A topic has its rows even before the group's first commit: connectors start at these offsets. */
    private CompletableFuture<List<TopicProgress>> namedTopics(Exchange exchange, String group, Set<String> names) {
        CompletableFuture<MetadataImage> current =
                names.stream().allMatch(name -> exchange.image().topic(name).isPresent())
                        ? CompletableFuture.completedFuture(exchange.image())
                        : catalog.catchUp(exchange);
        return current.thenCompose(image -> FanOut.each(
                names.stream()
                        .filter(name -> image.topic(name).isPresent() || TopicNames.isImplicit(name))
                        .toList(),
                exchange.connection().loop(),
                name -> image.topic(name)
                        .map(topic -> progress(exchange, topic, group))
                        .orElseGet(() -> CompletableFuture.completedFuture(TopicProgress.ofImplicitTopic(name)))));
    }

    /** Omits a topic in which the group has no offset, as with a broadcasting group, whose clients keep their own. */
    private CompletableFuture<List<TopicProgress>> startedTopics(Exchange exchange, String group) {
        return traffic.of(exchange, 0, group)
                .thenCompose(reports -> FanOut.each(
                        topics(exchange, group, reports),
                        exchange.connection().loop(),
                        topic -> progress(exchange, topic, group)))
                .thenApply(
                        topics -> topics.stream().filter(TopicProgress::started).toList());
    }

    private CompletableFuture<TopicProgress> progress(Exchange exchange, Topic topic, String group) {
        return QueueProgress.read(exchange, topic, group)
                .thenCombine(
                        traffic.of(exchange, topic.uid(), group),
                        (queues, reports) -> new TopicProgress(
                                TopicNames.toClient(topic.name()),
                                topic.config().attributes().ordered(),
                                queues,
                                ClusterTraffic.sum(
                                                reports,
                                                report -> report.getConsumed().getMinute())
                                        .getPerSecond()));
    }

    private CompletableFuture<Command> brokerConsumeStats(Exchange exchange) {
        exchange.requireAdministrator();
        boolean onlyOrdered = exchange.request().isTrue("isOrder");
        List<String> groups =
                exchange.connection().isNameServerPort() ? List.of() : List.copyOf(catalog.groups(exchange));
        return FanOut.each(groups, exchange.connection().loop(), group -> startedTopics(exchange, group))
                .thenApply(byGroup -> {
                    ObjectNode body = JsonBody.object()
                            .put(
                                    "brokerAddr",
                                    context.nodes()
                                            .self(exchange.connection().listener())
                                            .brokerAddress());
                    ArrayNode list = body.putArray("consumeStatsList");
                    List<QueueProgress> queues = new ArrayList<>();
                    for (int i = 0; i < groups.size(); i++) {
                        ArrayNode ofGroup = list.addObject().putArray(groups.get(i));
                        for (TopicProgress topic : byGroup.get(i)) {
                            if (topic.ordered() || !onlyOrdered) {
                                ofGroup.add(TopicProgress.consumeStats(List.of(topic)));
                                queues.addAll(topic.queues());
                            }
                        }
                    }
                    body.put(
                            "totalDiff",
                            queues.stream()
                                    .mapToLong(queue -> queue.end() - queue.consumed())
                                    .sum());
                    body.put(
                            "totalInflightDiff",
                            queues.stream()
                                    .mapToLong(queue -> queue.pulled() - queue.consumed())
                                    .sum());
                    return Bodies.response(exchange, body);
                });
    }

    /** The topics that the group subscribes to and, unless it is a native group, those in which it has offsets. */
    private List<Topic> topics(Exchange exchange, String group, List<TrafficReport> reports) {
        MetadataImage image = exchange.image();
        SortedSet<String> names = catalog.subscribed(image, group);
        if (!Catalog.isNative(image, group)) {
            reports.forEach(report -> report.getTopicUidsList()
                    .forEach(uid -> image.topic(uid).ifPresent(topic -> names.add(topic.name()))));
        }
        return names.stream()
                .filter(exchange::mayReceive)
                .flatMap(name -> image.topic(name).stream())
                .toList();
    }

    private CompletableFuture<Command> topicsOfGroup(Exchange exchange) {
        String group = exchange.request().text("group");
        exchange.requireGroup(group);
        return traffic.of(exchange, 0, group).thenApply(reports -> {
            List<String> names = topics(exchange, group, reports).stream()
                    .map(topic -> TopicNames.toClient(topic.name()))
                    .toList();
            return Bodies.response(exchange, Bodies.names("topicList", names));
        });
    }

    private CompletableFuture<Command> groupsOfTopic(Exchange exchange) {
        String name = exchange.request().text("topic");
        String nativeName = TopicNames.toNative(name);
        exchange.requireReceive(nativeName);
        return context.topics()
                .find(exchange, name)
                .thenCompose(topic -> topic.map(found -> traffic.of(exchange, found.uid(), ""))
                        .orElse(CompletableFuture.completedFuture(List.of())))
                .thenApply(reports -> {
                    MetadataImage image = exchange.image();
                    SortedSet<String> groups = catalog.groups(exchange);
                    groups.removeIf(group -> !catalog.subscribed(image, group).contains(nativeName));
                    reports.stream()
                            .flatMap(report -> report.getGroupsList().stream())
                            .filter(group -> exchange.mayBe(group) && !Catalog.isNative(image, group))
                            .forEach(groups::add);
                    return Bodies.response(exchange, Bodies.names("groupList", groups));
                });
    }
}
