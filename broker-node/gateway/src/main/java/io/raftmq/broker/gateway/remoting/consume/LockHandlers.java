package io.raftmq.broker.gateway.remoting.consume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The queue locks of orderly consumers. */
final class LockHandlers {
    private static final int LOCK_BATCH_MQ = 41;
    private static final int UNLOCK_BATCH_MQ = 42;
    private static final int CLIENT_TIMEOUT_MS = 1_000;
    private static final int MAX_QUEUES = 10_000;
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration UNLOCK_TIMEOUT = Duration.ofSeconds(15);

    private final GatewayContext context;
    private final QueueCalls queues;
    private final Rebalances rebalances;
    private final ReadAhead readAhead;
    private final Cohorts cohorts;
    private final FilterSplits splits;
    private final StalledResets resets;

    /** @param broker either of the route's names; the response must repeat it */
    private record Queue(String broker, String topic, int id) {}

    private record Batch(String group, String client, List<Queue> queues) {}

    LockHandlers(
            GatewayContext context,
            QueueCalls queues,
            Rebalances rebalances,
            ReadAhead readAhead,
            Cohorts cohorts,
            FilterSplits splits,
            StalledResets resets) {
        this.cohorts = cohorts;
        this.splits = splits;
        this.resets = resets;
        this.context = context;
        this.queues = queues;
        this.rebalances = rebalances;
        this.readAhead = readAhead;
    }

    void register(CommandTable table) {
        table.register(LOCK_BATCH_MQ, this::lock);
        table.register(UNLOCK_BATCH_MQ, this::unlock);
    }

    /** Fails as a whole if any queue has no leader: leaving a queue out would tell the client that it has lost the lock. */
    private CompletableFuture<Command> lock(Exchange exchange) {
        Batch batch = read(exchange);
        if (exchange.connection().clientId().isEmpty()) {
            exchange.connection().nameClient(batch.client());
        }
        CompletableFuture<List<Boolean>> held = apply(exchange, batch, ClassicAction.CLASSIC_LOCK, LOCK_TIMEOUT);
        return rebalances
                .remindUnlessWithin(CLIENT_TIMEOUT_MS, exchange, batch.group(), held)
                .thenApply(granted -> {
                    readAhead.forgetOthers(batch.group(), exchange.connection());
                    ObjectNode body = JsonBody.object();
                    ArrayNode locked = body.putArray("lockOKMQSet");
                    for (int i = 0; i < granted.size(); i++) {
                        Queue queue = batch.queues().get(i);
                        if (granted.get(i)) {
                            locked.addObject()
                                    .put("brokerName", queue.broker())
                                    .put("queueId", queue.id())
                                    .put("topic", queue.topic());
                        }
                    }
                    return exchange.request().success().withBody(JsonBody.write(body));
                });
    }

    private CompletableFuture<Command> unlock(Exchange exchange) {
        Batch batch = read(exchange);
        return apply(exchange, batch, ClassicAction.CLASSIC_UNLOCK, UNLOCK_TIMEOUT)
                .whenComplete((held, thrown) -> rebalances.lockReleased(batch.group()))
                .thenApply(held -> exchange.request().success());
    }

    /** For each queue, whether the client holds its lock afterwards. */
    private CompletableFuture<List<Boolean>> apply(
            Exchange exchange, Batch batch, ClassicAction action, Duration timeout) {
        Map<String, CompletableFuture<Optional<Topic>>> topics = new HashMap<>();
        List<CompletableFuture<Boolean>> held = new ArrayList<>();
        for (Queue queue : batch.queues()) {
            held.add(topics.computeIfAbsent(queue.topic(), name -> find(exchange, name))
                    .thenCompose(topic -> {
                        if (topic.isEmpty()
                                || queue.id() < 0
                                || queue.id() >= topic.get().partitions()) {
                            return CompletableFuture.completedFuture(
                                    queue.id() == 0 && TopicNames.isImplicit(queue.topic()));
                        }
                        if (action == ClassicAction.CLASSIC_LOCK
                                && cohorts.yields(batch.group(), batch.client(), queue.topic())) {
                            // Its listener may still be running, so the lock is left to expire.
                            return CompletableFuture.completedFuture(false);
                        }
                        // Cohorts take turns in their retry topic, where a stored lock would keep the others out.
                        boolean shared = cohorts.retryShare(batch.group(), batch.client(), queue.topic())
                                .isPresent();
                        ClassicQueueRequest.Builder builder = QueueCalls.request(
                                        shared ? ClassicAction.CLASSIC_UNLOCK : action,
                                        batch.group(),
                                        topic.get(),
                                        queue.id())
                                .setClientId(batch.client());
                        splits.of(
                                        batch.group(),
                                        queue.topic(),
                                        context.clients().member(batch.group(), batch.client()))
                                .ifPresent(builder::setFilters);
                        ClassicQueueRequest request = builder.build();
                        return queues.call(exchange, request, timeout).thenApply(state -> {
                            resets.observe(exchange, topic.get(), request, state);
                            return shared || state.getLockHolder().equals(batch.client());
                        });
                    }));
        }
        return Futures.all(held);
    }

    /** Every orderly consumer locks its retry topic, which mostly does not exist. That must not depend on the metadata leader. */
    private CompletableFuture<Optional<Topic>> find(Exchange exchange, String name) {
        return TopicNames.isImplicit(name)
                ? CompletableFuture.completedFuture(exchange.image().topic(name))
                : context.topics().find(exchange, name);
    }

    private Batch read(Exchange exchange) {
        JsonNode body = JsonBody.read(exchange.request());
        String group = GroupAccess.require(exchange, Heartbeats.name(body, "consumerGroup"));
        String client = Heartbeats.name(body, "clientId");
        context.clients().requireOwner(group, client, exchange.userName());
        if (body.path("mqSet").size() > MAX_QUEUES) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER, "a request locks at most " + MAX_QUEUES + " queues");
        }
        List<Queue> named = new ArrayList<>();
        for (JsonNode queue : body.path("mqSet")) {
            String topic = Heartbeats.name(queue, "topic");
            exchange.requireReceive(TopicNames.toNative(topic));
            named.add(new Queue(
                    Heartbeats.name(queue, "brokerName"),
                    topic,
                    queue.path("queueId").asInt()));
        }
        return new Batch(group, client, named);
    }
}
