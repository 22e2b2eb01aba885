package io.raftmq.broker.gateway.remoting.consume;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.route.QueueTables;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Asks a consumer for the state that its requests do not show. */
final class RunningInfo {
    private static final int GET_CONSUMER_RUNNING_INFO = 307;
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(1);

    private RunningInfo() {}

    static CompletableFuture<Command> ask(ClientConnection connection, String group) {
        return connection.send(
                Command.request(
                        GET_CONSUMER_RUNNING_INFO,
                        Map.of("consumerGroup", group, "clientId", connection.clientId(), "jstackEnable", "false")),
                ASK_TIMEOUT);
    }

    /** Whether a lite pull consumer says that it has no message below the offset in its cache. Older clients do not say. */
    static CompletableFuture<Boolean> hasPolled(
            ClientConnection connection, String group, String topic, int partition, long offset) {
        return ask(connection, group)
                .thenApply(info -> {
                    JsonNode cache = QueueTables.find(info, topic, partition);
                    return cache.path("cachedMsgCount").asInt(-1) == 0
                            || cache.path("cachedMsgMinOffset").asLong(-1) >= offset;
                })
                .exceptionally(thrown -> false);
    }
}
