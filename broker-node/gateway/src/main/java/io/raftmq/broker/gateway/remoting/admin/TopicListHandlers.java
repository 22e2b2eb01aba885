package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.route.Routes;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lists topics and their queue counts. */
final class TopicListHandlers {

    private static final int GET_ALL_TOPIC_CONFIG = 21;
    private static final int GET_ALL_TOPIC_LIST_FROM_NAMESERVER = 206;
    private static final int GET_TOPICS_BY_CLUSTER = 224;
    private static final int GET_SYSTEM_TOPIC_LIST_FROM_NS = 304;
    private static final int GET_SYSTEM_TOPIC_LIST_FROM_BROKER = 305;
    private static final int GET_TOPIC_CONFIG = 351;

    private final GatewayContext context;
    private final Catalog catalog;

    TopicListHandlers(GatewayContext context, Catalog catalog) {
        this.context = context;
        this.catalog = catalog;
    }

    void register(CommandTable table) {
        table.register(GET_ALL_TOPIC_CONFIG, this::configs);
        table.register(GET_TOPIC_CONFIG, this::config);
        table.register(GET_ALL_TOPIC_LIST_FROM_NAMESERVER, this::names);
        table.register(
                GET_TOPICS_BY_CLUSTER,
                exchange -> exchange.request()
                                .text("cluster")
                                .equals(context.settings().clusterName())
                        ? names(exchange)
                        : Bodies.completed(exchange, Bodies.names("topicList", List.of())));
        table.register(GET_SYSTEM_TOPIC_LIST_FROM_NS, this::systemTopics);
        table.register(GET_SYSTEM_TOPIC_LIST_FROM_BROKER, this::systemTopics);
    }

    private CompletableFuture<Command> names(Exchange exchange) {
        return catalog.catchUp(exchange)
                .thenApply(image -> Bodies.response(
                        exchange,
                        Bodies.names("topicList", catalog.topics(exchange).keySet())));
    }

    private CompletableFuture<Command> systemTopics(Exchange exchange) {
        List<String> names = List.of(
                TopicNames.AUTO_CREATE,
                TopicNames.TRACE,
                Routes.BROKER,
                Routes.SECOND_BROKER,
                context.settings().clusterName());
        return Bodies.completed(exchange, Bodies.names("topicList", names));
    }

    private CompletableFuture<Command> configs(Exchange exchange) {
        return catalog.catchUp(exchange).thenApply(image -> {
            ObjectNode body = JsonBody.object();
            body.set("dataVersion", Bodies.dataVersion(image));
            ObjectNode configs = body.putObject("topicConfigTable");
            boolean secondBroker = catalog.isSecondBroker(exchange);
            for (String name : catalog.topics(exchange).keySet()) {
                Optional<Topic> topic =
                        image.topic(TopicNames.toNative(name)).filter(found -> exchange.maySee(found.name()));
                configs.set(name, describe(name, topic, secondBroker));
            }
            return Bodies.response(exchange, body)
                    .withFields(Map.of("totalTopicNum", Integer.toString(configs.size())));
        });
    }

    private CompletableFuture<Command> config(Exchange exchange) {
        String name = exchange.request().text("topic");
        return catalog.catchUp(exchange).thenApply(image -> {
            String nativeName = TopicNames.toNative(name);
            Optional<Topic> topic = image.topic(nativeName).filter(found -> exchange.maySee(nativeName));
            if (topic.isEmpty() && !TopicNames.isImplicit(name)) {
                throw Topics.missing(name);
            }
            return Bodies.response(exchange, describe(name, topic, catalog.isSecondBroker(exchange)));
        });
    }

    /** The second broker has every topic, since 4.x tools look one up in the list of each broker of its route. */
    private static ObjectNode describe(String name, Optional<Topic> topic, boolean secondBroker) {
        ObjectNode config = TopicDeclaration.write(name, topic.orElse(null));
        return secondBroker ? config.put("readQueueNums", 0).put("writeQueueNums", 0) : config;
    }
}
