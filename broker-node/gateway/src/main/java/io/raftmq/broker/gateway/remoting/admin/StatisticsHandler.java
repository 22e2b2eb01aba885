package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.TrafficFigures;
import io.raftmq.client.wire.proto.TrafficReport;
import io.raftmq.client.wire.proto.TrafficWindow;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** VIEW_BROKER_STATS_DATA, for the whole cluster. The name server port reports no traffic, or tools would count it twice. */
final class StatisticsHandler implements CommandHandler {
    static final int CODE = 315;

    private final GatewayContext context;
    private final Catalog catalog;
    private final ClusterTraffic traffic;

    StatisticsHandler(GatewayContext context, Catalog catalog, ClusterTraffic traffic) {
        this.context = context;
        this.catalog = catalog;
        this.traffic = traffic;
    }

    /** The key is the cluster, a topic, or TOPIC@GROUP. */
    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        String name = exchange.request().text("statsName");
        String[] key = exchange.request().text("statsKey").split("@", 2);
        return switch (name) {
            case "BROKER_PUT_NUMS" -> ofCluster(exchange, TrafficReport::getStored);
            case "BROKER_GET_NUMS" -> ofCluster(exchange, TrafficReport::getConsumed);
            case "TOPIC_PUT_NUMS" -> ofTopic(exchange, key[0], "", TrafficReport::getStored);
            case "TOPIC_PUT_SIZE" -> ofTopic(exchange, key[0], "", TrafficReport::getStoredBytes);
            case "GROUP_GET_NUMS" -> ofTopic(exchange, key[0], group(exchange, key), TrafficReport::getConsumed);
            case "GROUP_GET_SIZE" -> ofTopic(exchange, key[0], group(exchange, key), TrafficReport::getDeliveredBytes);
            case "SNDBCK_PUT_NUMS" -> sentBack(exchange, TopicNames.toNative(key[0]), group(exchange, key));
            default ->
                throw new RefusedException(
                        ResponseCode.NOT_SUPPORTED,
                        "RaftMQ does not keep the statistic " + RefusedException.quote(name)
                                + "; see the nodes' /metrics");
        };
    }

    private static String group(Exchange exchange, String[] key) {
        if (key.length < 2 || key[1].isEmpty()) {
            throw new RefusedException(ResponseCode.NOT_SUPPORTED, "the key of this statistic is TOPIC@GROUP");
        }
        exchange.requireGroup(key[1]);
        return key[1];
    }

    private CompletableFuture<Command> ofCluster(Exchange exchange, Function<TrafficReport, TrafficFigures> figures) {
        exchange.requireAdministrator();
        return respond(exchange, Stream.of(0L), "", figures);
    }

    private CompletableFuture<Command> ofTopic(
            Exchange exchange, String name, String group, Function<TrafficReport, TrafficFigures> figures) {
        exchange.requireReceive(TopicNames.toNative(name));
        return context.topics()
                .require(exchange, name)
                .thenCompose(topic -> respond(exchange, Stream.of(topic.uid()), group, figures));
    }

    /** What has arrived in the group's retry and dead-letter topics. Tools take code 1 for "no figure". */
    private CompletableFuture<Command> sentBack(Exchange exchange, String topic, String group) {
        exchange.requireReceive(topic);
        MetadataImage image = exchange.image();
        if (Catalog.isNative(image, group)
                || catalog.subscribed(image, group).stream()
                        .anyMatch(other -> !other.equals(topic) && !SystemTopic.RETRY.matches(other))) {
            return CompletableFuture.completedFuture(exchange.request()
                    .response(ResponseCode.SYSTEM_ERROR)
                    .withRemark("RaftMQ keeps this statistic only for a classic group with one topic"));
        }
        Stream<Long> uids = Stream.of(SystemTopic.RETRY.of(group), SystemTopic.DEAD.of(group))
                .flatMap(name -> image.topic(name).stream())
                .map(Topic::uid);
        return respond(exchange, uids, "", TrafficReport::getStored);
    }

    private CompletableFuture<Command> respond(
            Exchange exchange, Stream<Long> topicUids, String group, Function<TrafficReport, TrafficFigures> figures) {
        List<CompletableFuture<List<TrafficReport>>> byTopic =
                exchange.connection().isNameServerPort()
                        ? List.of()
                        : topicUids.map(uid -> traffic.of(exchange, uid, group)).toList();
        return Futures.all(byTopic).thenApply(all -> {
            List<TrafficReport> reports = all.stream().flatMap(List::stream).toList();
            ObjectNode body = JsonBody.object();
            body.set("statsMinute", item(reports, figures.andThen(TrafficFigures::getMinute)));
            body.set("statsHour", item(reports, figures.andThen(TrafficFigures::getHour)));
            body.set("statsDay", item(reports, figures.andThen(TrafficFigures::getDay)));
            return Bodies.response(exchange, body);
        });
    }

    private static ObjectNode item(List<TrafficReport> reports, Function<TrafficReport, TrafficWindow> window) {
        TrafficWindow sum = ClusterTraffic.sum(reports, window);
        return JsonBody.object().put("sum", sum.getMessages()).put("tps", sum.getPerSecond());
    }
}
