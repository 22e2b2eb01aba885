package io.raftmq.broker.gateway.grpc.route;

import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.broker.gateway.common.lease.LeaseConsumer;
import io.raftmq.broker.gateway.grpc.session.Client;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The topics whose routes a client has asked for. That query is all that a consumer's {@code subscribe()} sends, so the group gets
 * its positions before the query is answered. Owned by the client's event loop.
 */
public final class RoutedTopics implements Client.Role {
    private static final int MAX_TOPICS = 1_000;

    /** Clients wait 3 s. The positions are then still fixed at the time of the query. */
    private static final long MAX_WAIT_MS = 1_500;

    private final Client client;
    private final Set<String> topics = new HashSet<>();
    private @Nullable LeaseConsumer consumer;
    private boolean producer;

    private RoutedTopics(Client client) {
        this.client = client;
    }

    public static RoutedTopics of(Client client) {
        return client.role(RoutedTopics.class, RoutedTopics::new);
    }

    /**
     * The client turns out to be a consumer. Some name no topics in their settings.
     *
     * @param named the topics in its settings, also those with invalid filters
     */
    public CompletableFuture<?> consumeWith(LeaseConsumer known, List<String> named) {
        Set<String> unnamed = new HashSet<>(consumer == null ? topics : Set.of());
        named.forEach(unnamed::remove);
        consumer = known;
        return FanOut.each(List.copyOf(unnamed), client.loop(), known::expect);
    }

    public void markProducer() {
        producer = true;
    }

    /** False until its settings arrive, which follow its first route. */
    boolean isProducer() {
        return producer;
    }

    public Set<String> names() {
        return Set.copyOf(topics);
    }

    CompletableFuture<Boolean> add(String topic) {
        if (topics.size() >= MAX_TOPICS || !topics.add(topic) || consumer == null) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> started = consumer.expect(topic).copy();
        var unused = client.later(MAX_WAIT_MS, () -> started.complete(false));
        return started;
    }
}
