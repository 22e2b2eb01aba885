package io.raftmq.broker.gateway.remoting.consume;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.client.wire.proto.GatewaySubscription;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that a pull is filtered by the subscription that its client had when it sent it. A push consumer's pull carries only a
 * version. The expression comes with a heartbeat, which the client omits if another is in flight, so the gateway then asks for it.
 */
final class SubscriptionVersions {

    private static final int ASK_AGAIN_MS = 1_000;

    /** Each rebalance raises the version, and its heartbeat is usually just behind the first pull. */
    private static final int AWAIT_HEARTBEAT_MS = 20;

    private final ClientDirectory clients;
    private final ConnectionMemory<Key, Known> known = new ConnectionMemory<>();
    private final ConnectionMemory<String, CompletableFuture<JsonNode>> questions = new ConnectionMemory<>();

    private record Key(String group, String topic) {}

    /**
     * @param expression a hash; the directory has the text
     * @param version 0 if the client sends none
     * @param changedIn the version that replaced another expression; 0 if none did
     * @param unannounced the subscription, if the connection has not announced the group
     */
    private record Known(
            long expression,
            long version,
            long changedIn,
            @Nullable Selector unannounced) {}

    SubscriptionVersions(ClientDirectory clients) {
        this.clients = clients;
    }

    /** Notes the versions in a heartbeat's body, for the groups that were accepted. */
    void heard(ClientConnection connection, JsonNode heartbeat, Set<String> groups) {
        for (JsonNode consumer : heartbeat.path("consumerDataSet")) {
            String group = consumer.path("groupName").asText();
            if (groups.contains(group)) {
                consumer.path("subscriptionDataSet").forEach(data -> note(connection, group, data, null));
            }
        }
    }

    private void note(ClientConnection connection, String group, JsonNode data, @Nullable Selector unannounced) {
        GatewaySubscription subscription = Heartbeats.subscription(data);
        Key key = new Key(group, subscription.getTopic());
        long expression = UUID.nameUUIDFromBytes(subscription.toByteArray()).getMostSignificantBits();
        long version = data.path("subVersion").asLong();
        Known before = known.get(connection, key);
        long changedIn = before == null
                ? 0
                : before.expression() == expression ? Math.min(version, before.changedIn()) : version;
        known.put(connection, key, new Known(expression, version, changedIn, unannounced));
    }

    /** The subscription of a client that has reconnected and sent no heartbeat yet, if it has told it. */
    @Nullable
    Selector unannounced(Pull pull) {
        Known found = find(pull);
        return found == null ? null : found.unannounced();
    }

    /** Completes once the pull's subscription is known as well as it can be; fails if it is known to be another. */
    CompletableFuture<@Nullable Void> confirm(Pull pull) {
        if (pull.hasSubscription() || pull.version() <= 0) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<@Nullable Void> asked = !isAhead(pull)
                ? CompletableFuture.completedFuture(null)
                : pull.exchange()
                        .after(AWAIT_HEARTBEAT_MS)
                        .thenCompose(due -> isAhead(pull) ? ask(pull) : CompletableFuture.completedFuture(null));
        return asked.thenRun(() -> {
            Known found = find(pull);
            if (found != null && (isAhead(pull) || pull.version() < found.changedIn())) {
                throw new RefusedException(
                        ResponseCode.SUBSCRIPTION_NOT_LATEST,
                        "the consumer has changed its subscription, and continues after its next heartbeat");
            }
        });
    }

    private @Nullable Known find(Pull pull) {
        return known.get(pull.connection(), new Key(pull.group(), pull.topic()));
    }

    private boolean isAhead(Pull pull) {
        Known found = find(pull);
        return found == null
                ? !clients.members(pull.group()).isEmpty()
                : found.version() > 0 && pull.version() > found.version();
    }

    private CompletableFuture<@Nullable Void> ask(Pull pull) {
        return subscriptionsOf(pull).thenAccept(subscriptions -> {
            for (JsonNode data : subscriptions) {
                if (data.path("topic").asText().equals(pull.topic()) && isAhead(pull)) {
                    GatewaySubscription subscription = Heartbeats.subscription(data);
                    clients.resubscribe(pull.connection(), pull.group(), subscription);
                    Member member = clients.member(pull.group(), pull.connection());
                    boolean announced = member != null
                            && member.client().getConnection()
                                    == pull.connection().number();
                    note(pull.connection(), pull.group(), data, announced ? null : Selector.of(subscription));
                }
            }
        });
    }

    /** One question serves all queues. A client that cannot answer is not asked with every pull. */
    private CompletableFuture<JsonNode> subscriptionsOf(Pull pull) {
        ClientConnection connection = pull.connection();
        CompletableFuture<JsonNode> answer = questions.get(connection, pull.group());
        if (answer == null) {
            answer = RunningInfo.ask(connection, pull.group())
                    .thenApply(response -> JsonBody.field(response, "subscriptionSet"))
                    .exceptionally(thrown -> JsonBody.object());
            questions.put(connection, pull.group(), answer);
            var unused = answer.thenCompose(found -> pull.exchange().after(found.isEmpty() ? ASK_AGAIN_MS : 0))
                    .thenRun(() -> questions.remove(connection, pull.group()));
        }
        return answer;
    }
}
