package io.raftmq.broker.gateway.remoting.admin;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.route.Routes;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.record.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The name server's key-value requests, for the queue lists of ordered topics only. RocketMQ uses such a list to keep a route stable
 * while brokers fail. Ours always is, so the only valid list is the topic's own, and it is stored as the topic's order flag.
 */
final class OrderConfigHandlers {
    private static final int PUT_KV_CONFIG = 100;
    private static final int GET_KV_CONFIG = 101;
    private static final int DELETE_KV_CONFIG = 102;
    private static final String NAMESPACE = "ORDER_TOPIC_CONFIG";

    private final Catalog catalog;

    OrderConfigHandlers(Catalog catalog) {
        this.catalog = catalog;
    }

    void register(CommandTable table) {
        table.register(PUT_KV_CONFIG, this::put);
        table.register(GET_KV_CONFIG, this::get);
        table.register(DELETE_KV_CONFIG, this::delete);
    }

    private CompletableFuture<Command> get(Exchange exchange) {
        return topic(exchange, ResponseCode.QUERY_NOT_FOUND)
                .thenApply(found -> found.filter(
                                topic -> topic.config().attributes().ordered())
                        .map(topic ->
                                exchange.request().success().withFields(Map.of("value", entry(Routes.BROKER, topic))))
                        .orElseThrow(() -> new RefusedException(
                                ResponseCode.QUERY_NOT_FOUND,
                                "there is no ordered topic "
                                        + RefusedException.quote(
                                                exchange.request().text("key")))));
    }

    private CompletableFuture<Command> put(Exchange exchange) {
        exchange.requireAdministrator();
        Command request = exchange.request();
        return topic(exchange, ResponseCode.NOT_SUPPORTED).thenCompose(found -> {
            Topic topic = found.orElseThrow(() -> Topics.missing(request.text("key")));
            List<String> entries =
                    List.of(request.text("value").replaceFirst(";$", "").split(";", -1));
            if (!List.of(entry(Routes.BROKER, topic), entry(Routes.SECOND_BROKER, topic))
                    .containsAll(entries)) {
                throw new RefusedException(
                        ResponseCode.INVALID_PARAMETER,
                        "the queue list of topic " + RefusedException.quote(request.text("key")) + " must be "
                                + entry(Routes.BROKER, topic) + "; change its write queues with mqadmin updateTopic");
            }
            return setOrdered(exchange, topic, true);
        });
    }

    private CompletableFuture<Command> delete(Exchange exchange) {
        exchange.requireAdministrator();
        return topic(exchange, ResponseCode.NOT_SUPPORTED)
                .thenCompose(found -> found.map(topic -> setOrdered(exchange, topic, false))
                        .orElseGet(() -> CompletableFuture.completedFuture(
                                exchange.request().success())));
    }

    private CompletableFuture<Optional<Topic>> topic(Exchange exchange, int codeForOtherNamespaces) {
        if (!exchange.request().text("namespace").equals(NAMESPACE)) {
            throw new RefusedException(
                    codeForOtherNamespaces, "RaftMQ stores no name server key-value settings other than " + NAMESPACE);
        }
        String name = TopicNames.toNative(exchange.request().text("key"));
        return catalog.catchUp(exchange).thenApply(image -> image.topic(name).filter(topic -> exchange.maySee(name)));
    }

    /** Lower feature levels have no flag. They cannot refuse, because mqadmin updateTopic -o true ends with this request. */
    private static CompletableFuture<Command> setOrdered(Exchange exchange, Topic topic, boolean ordered) {
        if (topic.config().attributes().ordered() == ordered
                || exchange.image().featureLevel() < FeatureLevel.ATTRIBUTES) {
            return CompletableFuture.completedFuture(exchange.request().success());
        }
        AlterTopicRequest alter = AlterTopicRequest.newBuilder()
                .setName(topic.name())
                .setChange(TopicSettingsChange.newBuilder().setOrdered(ordered))
                .build();
        return exchange.call(Request.of(ApiKey.ALTER_TOPIC, alter))
                .thenApply(altered -> exchange.request().success());
    }

    private static String entry(String broker, Topic topic) {
        return broker + ":" + topic.writeQueues();
    }
}
