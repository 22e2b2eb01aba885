package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.cluster.GatewayNodes;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.route.Routes;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.TrafficFigures;
import io.raftmq.client.wire.proto.TrafficReport;
import io.raftmq.client.wire.proto.TrafficWindow;
import io.raftmq.meta.model.Topic;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The cluster's brokers, their settings and their message rates. The name server port reports no traffic, or tools would count it twice. */
final class BrokerHandlers {
    private static final int GET_BROKER_CONFIG = 26;
    private static final int GET_BROKER_RUNTIME_INFO = 28;
    private static final int GET_BROKER_CLUSTER_INFO = 106;
    private static final int VIEW_BROKER_STATS_DATA = 315;

    /** RaftMQ has no such figures, but clusterList prints or parses them. */
    private static final List<String> ALWAYS_ZERO = List.of(
            "sendThreadPoolQueueSize",
            "sendThreadPoolQueueHeadWaitTimeMills",
            "pullThreadPoolQueueSize",
            "pullThreadPoolQueueHeadWaitTimeMills",
            "pageCacheLockTimeMills",
            "timerReadBehind",
            "timerOffsetBehind",
            "timerEnqueueTps",
            "timerDequeueTps");

    private final GatewayContext context;
    private final ClusterTraffic traffic;

    BrokerHandlers(GatewayContext context, ClusterTraffic traffic) {
        this.context = context;
        this.traffic = traffic;
    }

    void register(CommandTable table) {
        table.register(GET_BROKER_CONFIG, this::config);
        table.register(GET_BROKER_RUNTIME_INFO, this::status);
        table.register(GET_BROKER_CLUSTER_INFO, this::cluster);
        table.register(VIEW_BROKER_STATS_DATA, this::stats);
    }

    private CompletableFuture<Command> cluster(Exchange exchange) {
        ObjectNode body = JsonBody.object();
        ObjectNode brokers = body.putObject("brokerAddrTable");
        ArrayNode names =
                body.putObject("clusterAddrTable").putArray(context.settings().clusterName());
        for (ObjectNode broker :
                context.routes().inventory(exchange.connection().listener())) {
            String name = broker.path("brokerName").asText();
            brokers.set(name, broker);
            names.add(name);
        }
        return Bodies.completed(exchange, body);
    }

    /** Only the settings named here are shown, so that none with a secret or a file's path can appear. */
    private CompletableFuture<Command> config(Exchange exchange) {
        exchange.requireAdministrator();
        BrokerConfig config = context.node().config();
        GatewayNodes.Gateway self = context.nodes().self(exchange.connection().listener());
        boolean second = exchange.connection().isNameServerPort();
        Map<String, Object> values = new TreeMap<>();
        values.put("brokerClusterName", context.settings().clusterName());
        values.put("brokerName", second ? Routes.SECOND_BROKER : Routes.BROKER);
        values.put("brokerIP1", self.host());
        values.put("listenPort", second ? self.nameServerPort() : self.brokerPort());
        values.put(
                "namesrvAddr",
                context.nodes().all(exchange.connection().listener()).stream()
                        .map(GatewayNodes.Gateway::nameServerAddress)
                        .collect(Collectors.joining(";")));
        values.put("autoCreateTopicEnable", exchange.image().settings().autoCreateTopics());
        values.put("autoCreateSubscriptionGroup", true);
        values.put("defaultTopicQueueNums", Topics.AUTO_CREATE_QUEUES);
        values.put("enablePropertyFilter", true);
        values.put("traceTopicEnable", true);
        values.put("msgTraceTopicName", TopicNames.TRACE);
        values.put("aclEnable", exchange.connection().accessMode() == Access.Mode.REQUIRE);
        values.put("maxTransferCountOnMessageInMemory", context.settings().maxPullMessages());
        values.put("mappedFileSizeCommitLog", config.storage().segmentBytes());
        if (config.topicDefaults().retentionMs() > 0) {
            values.put(
                    "fileReservedTime",
                    Duration.ofMillis(config.topicDefaults().retentionMs()).toHours());
        }
        values.put("raftmqNodeId", self.nodeId());
        values.put("raftmqFeatureLevel", exchange.image().featureLevel());
        StringBuilder text = new StringBuilder();
        values.forEach(
                (name, value) -> text.append(name).append('=').append(value).append('\n'));
        return CompletableFuture.completedFuture(
                exchange.request().success().withBody(text.toString().getBytes(StandardCharsets.UTF_8)));
    }

    private CompletableFuture<Command> status(Exchange exchange) {
        exchange.requireAdministrator();
        return traffic.ofThisNode(exchange).thenApply(node -> {
            TrafficReport report = exchange.connection().isNameServerPort() ? TrafficReport.getDefaultInstance() : node;
            ObjectNode body = JsonBody.object();
            ObjectNode table = body.putObject("table")
                    .put("brokerActive", "true")
                    .put("brokerVersion", Integer.toString(Command.VERSION))
                    .put("brokerVersionDesc", "V5_5_0")
                    .put("bootTimestamp", Long.toString(node.getStartedMs()))
                    .put("commitLogDiskRatio", Double.toString(node.getDiskUsedPercent() / 100.0))
                    .put(
                            "earliestMessageTimeStamp",
                            Long.toString(
                                    node.getOldestStoreTimeMs() > 0
                                            ? node.getOldestStoreTimeMs()
                                            : System.currentTimeMillis()))
                    .put("timerCongestNum", Long.toString(report.getPendingTimers()))
                    .put(
                            "raftmqNodeId",
                            Integer.toString(context.node().config().nodeId()))
                    .put("raftmqPartitionsLed", Integer.toString(report.getPartitions()))
                    .put("putTps", rates(report.getStored()));
            // RocketMQ 4 and 5 spell the first differently; the dashboard reads the last.
            for (String name : List.of("getTransferedTps", "getTransferredTps", "getTotalTps")) {
                table.put(name, rates(report.getConsumed()));
            }
            totals(table, "msgPutTotal", report.getStored());
            totals(table, "msgGetTotal", report.getConsumed());
            ALWAYS_ZERO.forEach(name -> table.put(name, "0"));
            return Bodies.response(exchange, body);
        });
    }

    /** RocketMQ lists rates over three periods here. Tools take the first or the mean, so the last minute's serves both. */
    private static String rates(TrafficFigures figures) {
        return String.format(Locale.ROOT, "%.2f", figures.getMinute().getPerSecond());
    }

    private static void totals(ObjectNode table, String prefix, TrafficFigures figures) {
        table.put(prefix + "TodayNow", Long.toString(figures.getTotal()))
                .put(prefix + "TodayMorning", Long.toString(figures.getTotalAtMidnight()))
                .put(prefix + "YesterdayMorning", Long.toString(figures.getTotalAtPreviousMidnight()));
    }

    /** The key is a topic, or TOPIC@GROUP. */
    private CompletableFuture<Command> stats(Exchange exchange) {
        String name = exchange.request().text("statsName");
        String[] key = exchange.request().text("statsKey").split("@", 2);
        boolean ofGroup = name.equals("GROUP_GET_NUMS") && key.length == 2 && !key[1].isEmpty();
        if (!ofGroup && !name.equals("TOPIC_PUT_NUMS")) {
            throw new RefusedException(
                    ResponseCode.NOT_SUPPORTED,
                    "RaftMQ keeps only the statistics TOPIC_PUT_NUMS and GROUP_GET_NUMS, not "
                            + RefusedException.quote(name) + "; see the nodes' /metrics");
        }
        exchange.requireReceive(TopicNames.toNative(key[0]));
        String group = ofGroup ? key[1] : "";
        if (ofGroup) {
            exchange.requireGroup(group);
        }
        Function<TrafficReport, TrafficFigures> figures =
                ofGroup ? TrafficReport::getConsumed : TrafficReport::getStored;
        return context.topics()
                .require(exchange, key[0])
                .thenCompose(topic -> reports(exchange, topic, group))
                .thenApply(reports -> {
                    ObjectNode body = JsonBody.object();
                    body.set("statsMinute", item(reports, figures.andThen(TrafficFigures::getMinute)));
                    body.set("statsHour", item(reports, figures.andThen(TrafficFigures::getHour)));
                    body.set("statsDay", item(reports, figures.andThen(TrafficFigures::getDay)));
                    return Bodies.response(exchange, body);
                });
    }

    private CompletableFuture<List<TrafficReport>> reports(Exchange exchange, Topic topic, String group) {
        return exchange.connection().isNameServerPort()
                ? CompletableFuture.completedFuture(List.of())
                : traffic.of(exchange, topic.uid(), group);
    }

    private static ObjectNode item(List<TrafficReport> reports, Function<TrafficReport, TrafficWindow> window) {
        TrafficWindow sum = ClusterTraffic.sum(reports, window);
        return JsonBody.object().put("sum", sum.getMessages()).put("tps", sum.getPerSecond());
    }
}
