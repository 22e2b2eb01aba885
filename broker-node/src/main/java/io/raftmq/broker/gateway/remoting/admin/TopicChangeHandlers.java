package io.raftmq.broker.gateway.remoting.admin;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.DeleteTopicRequest;
import io.raftmq.client.wire.proto.TopicSettings;
import io.raftmq.client.wire.text.Counts;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.TopicConfig;
import java.util.concurrent.CompletableFuture;

/** Creates, grows and deletes topics. Tools send each change to every broker, so a repeat succeeds. */
final class TopicChangeHandlers {
    private static final int UPDATE_AND_CREATE_TOPIC = 17;
    private static final int PUT_KV_CONFIG = 100;
    private static final int GET_KV_CONFIG = 101;
    private static final int DELETE_KV_CONFIG = 102;
    private static final int DELETE_TOPIC_IN_BROKER = 215;
    private static final int DELETE_TOPIC_IN_NAMESRV = 216;

    private final GatewayContext context;
    private final Catalog catalog;

    TopicChangeHandlers(GatewayContext context, Catalog catalog) {
        this.context = context;
        this.catalog = catalog;
    }

    void register(CommandTable table) {
        table.register(UPDATE_AND_CREATE_TOPIC, this::update);
        table.register(DELETE_TOPIC_IN_BROKER, TopicChangeHandlers::delete);
        table.register(DELETE_TOPIC_IN_NAMESRV, exchange -> {
            exchange.requireAdministrator();
            return catalog.catchUp(exchange)
                    .thenApply(image -> exchange.request().success());
        });
        table.register(PUT_KV_CONFIG, TopicChangeHandlers::orderConfig);
        table.register(DELETE_KV_CONFIG, TopicChangeHandlers::orderConfig);
        table.register(GET_KV_CONFIG, exchange -> {
            throw new RefusedException(ResponseCode.QUERY_NOT_FOUND, "RaftMQ stores no name server key-value settings");
        });
    }

    /** The list of an ordered topic's queues keeps routes stable while brokers fail. Ours always are, so nothing is stored. */
    private static CompletableFuture<Command> orderConfig(Exchange exchange) {
        exchange.requireAdministrator();
        if (!exchange.request().text("namespace").equals("ORDER_TOPIC_CONFIG")) {
            throw new RefusedException(ResponseCode.NOT_SUPPORTED, "RaftMQ stores no name server key-value settings");
        }
        return CompletableFuture.completedFuture(exchange.request().success());
    }

    private CompletableFuture<Command> update(Exchange exchange) {
        exchange.requireAdministrator();
        Command request = exchange.request();
        String name = request.text("topic");
        int queues = request.integer("writeQueueNums");
        boolean ofGroup = SystemTopic.groupOf(name) != null;
        if (queues < 1 || request.integer("readQueueNums") != queues) {
            throw invalid(name, "needs equal, positive numbers of read and write queues");
        }
        if (request.integer("perm") != TopicListHandlers.READ_WRITE) {
            throw invalid(name, "must have permission 6; restrict access with raftmq user alter");
        }
        if (ofGroup && queues != 1) {
            throw invalid(name, "belongs to a consumer group and has exactly one queue");
        }
        if (name.equals(TopicNames.AUTO_CREATE)) {
            throw invalid(name, "is reserved; use raftmq cluster alter to switch automatic creation on or off");
        }
        CreateTopicRequest create = CreateTopicRequest.newBuilder()
                .setName(TopicNames.toNative(name))
                .setPartitions(queues)
                .setSettings(TopicSettings.newBuilder()
                        .setMaxMessageBytes(ofGroup ? TopicConfig.LARGEST_MAX_MESSAGE_BYTES : Topics.MAX_MESSAGE_BYTES))
                .build();
        return context.topics()
                .find(exchange, name)
                .thenCompose(known -> known.isPresent()
                        ? CompletableFuture.completedFuture(true)
                        : unless(ErrorCode.TOPIC_EXISTS, exchange.call(Request.of(ApiKey.CREATE_TOPIC, create))))
                .thenCompose(exists -> catalog.catchUp(exchange))
                .thenCompose(image ->
                        grow(exchange, image.topic(create.getName()).orElseThrow(() -> Topics.missing(name)), queues));
    }

    private static CompletableFuture<Command> grow(Exchange exchange, Topic topic, int queues) {
        if (queues < topic.partitions()) {
            throw invalid(
                    TopicNames.toClient(topic.name()),
                    "has " + Counts.of(topic.partitions(), "queue") + "; queues can be added but not removed");
        }
        if (queues == topic.partitions()) {
            return CompletableFuture.completedFuture(exchange.request().success());
        }
        AlterTopicRequest alter = AlterTopicRequest.newBuilder()
                .setName(topic.name())
                .setPartitions(queues)
                .build();
        return exchange.call(Request.of(ApiKey.ALTER_TOPIC, alter))
                .thenApply(altered -> exchange.request().success());
    }

    private static CompletableFuture<Command> delete(Exchange exchange) {
        exchange.requireAdministrator();
        DeleteTopicRequest delete = DeleteTopicRequest.newBuilder()
                .setName(TopicNames.toNative(exchange.request().text("topic")))
                .build();
        return unless(ErrorCode.UNKNOWN_TOPIC, exchange.call(Request.of(ApiKey.DELETE_TOPIC, delete)))
                .thenApply(deleted -> exchange.request().success());
    }

    /** Whether the call made a change; false if it failed with {@code alreadyDone}. */
    static CompletableFuture<Boolean> unless(ErrorCode alreadyDone, CompletableFuture<?> call) {
        return call.handle((response, thrown) -> {
            if (thrown != null && Futures.code(thrown) != alreadyDone) {
                throw Futures.rethrow(thrown);
            }
            return thrown == null;
        });
    }

    private static RefusedException invalid(String topic, String why) {
        return new RefusedException(
                ResponseCode.INVALID_PARAMETER, "topic " + RefusedException.quote(topic) + " " + why);
    }
}
