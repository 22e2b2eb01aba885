package io.raftmq.broker.gateway.remoting.consume;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import io.raftmq.broker.gateway.remoting.cluster.ClientRelay;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.route.QueueTables;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Asks a consumer for the state that its requests do not show. */
public final class RunningInfo {
    private static final int GET_CONSUMER_RUNNING_INFO = 307;
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(1);

    private RunningInfo() {}

    public static CompletableFuture<Command> ask(ClientConnection connection, String group) {
        return ask(connection, group, ASK_TIMEOUT);
    }

    public static CompletableFuture<Command> ask(ClientConnection connection, String group, Duration timeout) {
        return connection.send(request(group, connection.clientId()), timeout);
    }

    public static CompletableFuture<Command> ask(ClientRelay relay, ClientDirectory.Member member) {
        return relay.send(member, request(member.consumer().getGroup(), member.id()), ASK_TIMEOUT);
    }

    /** Clients require an id, but do not use it. */
    private static Command request(String group, String clientId) {
        return Command.request(
                GET_CONSUMER_RUNNING_INFO,
                Map.of(
                        "consumerGroup",
                        group,
                        "clientId",
                        clientId.isEmpty() ? "unknown" : clientId,
                        "jstackEnable",
                        "false"));
    }

    /** How long a push consumer had existed when it last pulled the queue; 0 if it does not say. Its clock may be wrong. */
    static CompletableFuture<Long> ageMs(ClientConnection connection, String group, String topic, int partition) {
        return ask(connection, group)
                .thenApply(info -> {
                    long createdMs = JsonBody.field(info, "properties")
                            .path("PROP_CONSUMER_START_TIMESTAMP")
                            .asLong();
                    long pulledMs = QueueTables.find(info, topic, partition)
                            .path("lastPullTimestamp")
                            .asLong();
                    return createdMs > 0 ? Math.max(0, pulledMs - createdMs) : 0;
                })
                .exceptionally(thrown -> 0L);
    }

    /** Whether a lite pull consumer says that it has no message below the offset in its cache. Older clients do not say. */
    static CompletableFuture<Boolean> hasPolled(
            ClientConnection connection, String group, String topic, int partition, long offset) {
        return firstCached(connection, group, topic, partition).thenApply(first -> first.orElse(-1) >= offset);
    }

    /** The lowest offset in a consumer's cache: Long.MAX_VALUE if that is empty, and absent if the consumer does not say. */
    static CompletableFuture<OptionalLong> firstCached(
            ClientConnection connection, String group, String topic, int partition) {
        return ask(connection, group)
                .thenApply(info -> {
                    JsonNode cache = QueueTables.find(info, topic, partition);
                    long first = cache.path("cachedMsgCount").asInt(-1) == 0
                            ? Long.MAX_VALUE
                            : cache.path("cachedMsgMinOffset").asLong(-1);
                    if (cache.path("transactionMsgCount").asInt() > 0) { // the messages in an orderly listener
                        first = Math.min(
                                first, cache.path("transactionMsgMinOffset").asLong());
                    }
                    return first < 0 ? OptionalLong.empty() : OptionalLong.of(first);
                })
                .exceptionally(thrown -> OptionalLong.empty());
    }
}
