package io.raftmq.broker.gateway.remoting.route;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.meta.model.Topic;
import java.util.concurrent.CompletableFuture;

/** GET_ROUTEINFO_BY_TOPIC. */
public final class RouteHandler implements CommandHandler {
    public static final int CODE = 105;

    private final Routes routes;
    private final Topics topics;
    private final String cluster;

    public RouteHandler(Routes routes, Topics topics, String cluster) {
        this.routes = routes;
        this.topics = topics;
        this.cluster = cluster;
    }

    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        String topic = exchange.request().text("topic");
        if (topic.equals(TopicNames.AUTO_CREATE) && exchange.image().settings().autoCreateTopics()) {
            return CompletableFuture.completedFuture(exchange.request()
                    .success()
                    .withBody(JsonBody.write(routes.autoCreateRoute(exchange.connection()))));
        }
        return queues(exchange, topic)
                .thenApply(queues -> exchange.request()
                        .success()
                        .withBody(JsonBody.write(routes.route(exchange.connection(), queues))));
    }

    private CompletableFuture<Integer> queues(Exchange exchange, String topic) {
        if (TopicNames.isImplicit(topic) || topic.equals(cluster) || topic.equals(cluster + "_REPLY_TOPIC")) {
            return CompletableFuture.completedFuture(exchange.image()
                    .topic(topic)
                    .filter(known -> exchange.maySee(topic))
                    .map(Topic::partitions)
                    .orElse(1));
        }
        if (!exchange.maySee(TopicNames.toNative(topic))) {
            throw Topics.missing(topic);
        }
        return topics.require(exchange, topic).thenApply(Topic::partitions);
    }
}
