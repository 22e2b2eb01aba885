package io.raftmq.broker.gateway.remoting.consume;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayConsumer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the lite pull consumers whose application chooses their queues. Their heartbeats can look like those of consumers that
 * rebalance, so each is asked once for its running info. Call it on the request's event loop.
 */
final class AssignedConsumers {
    /** By group. */
    private final ConnectionMemory<String, Boolean> assigned = new ConnectionMemory<>();

    /** Never fails. A consumer that does not answer counts as rebalancing, and is asked again at its next heartbeat. */
    CompletableFuture<?> identify(Exchange exchange, GatewayClient client) {
        ClientConnection connection = exchange.connection();
        List<CompletableFuture<Boolean>> answers = client.getConsumersList().stream()
                .filter(GatewayConsumer::getLitePull)
                .map(GatewayConsumer::getGroup)
                .filter(group -> exchange.mayBe(group) && assigned.get(connection, group) == null)
                .map(group -> exchange.onLoop(RunningInfo.ask(connection, group))
                        .thenAccept(info ->
                                assigned.put(connection, group, choosesQueues(JsonBody.field(info, "properties"))))
                        .handle((done, unanswered) -> unanswered == null))
                .toList();
        return Futures.all(answers);
    }

    /** Java's {@code subscribe()} installs a queue listener, and {@code assign()} does not. */
    private static boolean choosesQueues(JsonNode properties) {
        return (properties.has("defaultLitePullConsumerImpl") && !properties.has("messageQueueListener"))
                || properties.path("allocateMessageQueueStrategy").asText().contains(".AllocateMessageQueueByConfig@");
    }

    /** Registers such a consumer like a plain pull consumer; see {@link Cohorts#choosesQueues}. */
    GatewayConsumer annotate(ClientConnection connection, GatewayConsumer consumer) {
        return Boolean.TRUE.equals(assigned.get(connection, consumer.getGroup()))
                ? consumer.toBuilder().setLitePull(false).build()
                : consumer;
    }

    void forget(ClientConnection connection, String group) {
        assigned.remove(connection, group);
    }
}
