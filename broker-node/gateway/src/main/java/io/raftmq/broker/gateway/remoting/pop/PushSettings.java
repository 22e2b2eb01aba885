package io.raftmq.broker.gateway.remoting.pop;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.consume.RunningInfo;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.GatewayConsumer.PopSupport;
import io.raftmq.meta.model.GroupSettings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** The settings and the load of a push consumer that POP depends on. Only its running info has them. Owned by the connection's event loop. */
final class PushSettings {
    static final int DEFAULT_RETRIES = 16;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration FRESH = Duration.ofSeconds(5);
    private static final Pattern UNFINISHED = Pattern.compile("\"waitAckCount\": ?(\\d{1,6})");

    private final GatewayContext context;
    private final PopWindow window;
    private final ClientConnection connection;
    private final String group;
    private PopSupport support = PopSupport.POP_UNKNOWN;
    private OptionalInt maxRetries = OptionalInt.empty();
    private CompletableFuture<?> answer = CompletableFuture.completedFuture(true);
    private CompletableFuture<?> raising = CompletableFuture.completedFuture(true);
    private long askedNanos = System.nanoTime() - FRESH.toNanos();

    PushSettings(GatewayContext context, ClientConnection connection, String group, PopWindow window) {
        this.window = window;
        this.context = context;
        this.connection = connection;
        this.group = group;
    }

    PopSupport support() {
        return support;
    }

    void setSupport(PopSupport found) {
        if (support != found) {
            support = found;
            context.clients().setPopSupport(connection, group, found);
        }
    }

    /** Its {@code maxReconsumeTimes}, if it has told. */
    OptionalInt maxRetries() {
        return maxRetries;
    }

    /** Asks the client, unless that was done a moment ago. Never fails. */
    CompletableFuture<?> refresh() {
        return refresh(FRESH);
    }

    CompletableFuture<?> refresh(Duration maxAge) {
        if (answer.isDone() && System.nanoTime() - askedNanos >= maxAge.toNanos()) {
            askedNanos = System.nanoTime();
            answer = RunningInfo.ask(connection, group, TIMEOUT)
                    .thenAccept(this::read)
                    .handle((done, thrown) -> true);
        }
        return answer;
    }

    /** The client's current count of unfinished messages. Empty also if the size of its pool is not known. */
    CompletableFuture<OptionalInt> askUnfinished() {
        return RunningInfo.ask(connection, group)
                .handle((response, thrown) ->
                        thrown == null && maxRetries.isPresent() ? unfinished(response) : OptionalInt.empty());
    }

    private static OptionalInt unfinished(Command response) {
        return UNFINISHED
                .matcher(new String(response.body(), StandardCharsets.UTF_8))
                .results()
                .mapToInt(count -> Integer.parseInt(count.group(1)))
                .reduce(Integer::sum);
    }

    /** A client that has no consumer of the group responds with an error, and so without properties. */
    private void read(Command response) {
        window.recount(unfinished(response));
        JsonNode properties = JsonBody.field(response, "properties");
        window.setPool(new PopWindow.Pool(
                Math.max(1, properties.path("PROP_THREADPOOL_CORE_SIZE").asInt(PopWindow.Pool.DEFAULT.threads())),
                Math.max(1, properties.path("consumeMessageBatchMaxSize").asInt())));
        if (properties.has("maxReconsumeTimes")) {
            int limit = properties.path("maxReconsumeTimes").asInt();
            maxRetries = OptionalInt.of(limit == -1 ? DEFAULT_RETRIES : limit);
        }
        if (support != PopSupport.POP_SUPPORTED) {
            boolean pulls = properties.path("clientRebalance").asBoolean(true)
                    || properties.path("PROP_CONSUMEORDERLY").asBoolean();
            setSupport(pulls ? PopSupport.POP_UNSUPPORTED : PopSupport.POP_SUPPORTED);
        }
    }

    /** The consumer's limit would have no effect above the group's, so a group with the default gets the consumer's. */
    void raiseGroupLimit() {
        int now = context.node().api().image().settingsOf(group).maxAttempts();
        int wanted = Math.min(maxRetries.orElse(0), GroupSettings.MOST_ATTEMPTS - 1) + 1;
        if (wanted > now
                && (now == GroupSettings.DEFAULT.maxAttempts() || now == DEFAULT_RETRIES + 1)
                && raising.isDone()) {
            AlterGroupRequest.Builder request = AlterGroupRequest.newBuilder().setGroup(group);
            request.getChangeBuilder().setMaxAttempts(wanted);
            raising = context.node().callAsNode(connection.loop(), Request.of(ApiKey.ALTER_GROUP, request.build()));
        }
    }
}
