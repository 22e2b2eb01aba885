package io.raftmq.client.consumer;

import io.raftmq.client.FailureCode;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.routing.ClusterCalls;
import io.raftmq.client.routing.RouteSearch;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.DescribeGroupRequest;
import io.raftmq.client.wire.proto.DescribeGroupResponse;
import io.raftmq.client.wire.proto.Subscription;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topics behind a consumer's subscription. A dead letter queue, {@code %DLQ%GROUP}, stands for that group's dead
 * letters in every topic it has subscribed to, which may become more. Thread-safe.
 */
final class ConsumedTopics {
    private static final Duration ROUTE_WAIT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(ConsumedTopics.class);

    private final Collection<String> subscribed;
    private final Routes routes;
    private final boolean waitForTopics;
    private final ClusterCalls cluster;
    private final RouteSearch search;
    private final Duration patience;
    private final AtomicBoolean warned = new AtomicBoolean();
    private final AtomicBoolean warnedOfDenied = new AtomicBoolean();
    private volatile List<String> names;

    ConsumedTopics(
            Set<String> subscribed,
            ClusterCalls cluster,
            Routes routes,
            ClientThreads threads,
            Duration patience,
            boolean waitForTopics) {
        this.routes = routes;
        this.waitForTopics = waitForTopics;
        this.subscribed = List.copyOf(subscribed);
        this.cluster = cluster;
        this.search = new RouteSearch(routes, threads);
        this.patience = patience;
        this.names = subscribed.stream().filter(name -> !isQueue(name)).toList();
    }

    /** The topics as last found, each in the form that {@link ConsumedTopic#of} reads. */
    List<String> names() {
        return names;
    }

    /** Whether there may be more of them than there were. */
    boolean mayGrow() {
        return subscribed.stream().anyMatch(ConsumedTopics::isQueue);
    }

    /** The subscribed topics, without dead letter queues. */
    List<String> plain() {
        return subscribed.stream().filter(name -> !isQueue(name)).toList();
    }

    /** Keeps the routes fresh; to be called about once a second. */
    void watch() {
        routes.watch(names.stream().map(name -> ConsumedTopic.of(name).topic()).toList());
    }

    /**
     * Finds the topics and their routes. Dead letters of topics that do not exist are left out.
     *
     * @return the subscribed topics that do not exist; fails with UNKNOWN_GROUP for dead letters of no group
     */
    CompletableFuture<List<String>> find() {
        return all(subscribed.stream().map(this::behind).toList())
                .thenCompose(found -> all(found.stream().map(this::ifMissing).toList())
                        .thenApply(missing -> {
                            names = found.stream()
                                    .filter(name -> !isQueue(name) || !missing.contains(name))
                                    .toList();
                            return missing.stream()
                                    .filter(name -> !isQueue(name))
                                    .toList();
                        }));
    }

    /**
     * As {@link #find}, but fails with UNKNOWN_TOPIC for a missing topic, unless topics are waited for, or the group subscribes
     * to it already and has others that exist.
     */
    CompletableFuture<Void> require(String group) {
        return find().thenCompose(missing -> {
            if (missing.isEmpty()) {
                return CompletableFuture.<Void>completedFuture(null);
            }
            return mayLack(group, missing).thenAccept(may -> {
                if (!may) {
                    throw RequestException.result(
                            ErrorCode.UNKNOWN_TOPIC.id(),
                            "there is no topic " + String.join(", ", missing)
                                    + ": create it first, or set ClientOptions.waitForTopics");
                }
                if (!warned.getAndSet(true)) {
                    LOG.warn("group {}: topics {} do not exist; they will be consumed once created", group, missing);
                }
            });
        });
    }

    private CompletableFuture<Boolean> mayLack(String group, List<String> missing) {
        boolean waits = waitForTopics || routes.autoCreatesTopics();
        if (waits || missing.size() == subscribed.size()) {
            return CompletableFuture.completedFuture(waits);
        }
        return describe(group, false)
                .handle((known, failure) ->
                        failure == null && topicsOf(known).toList().containsAll(missing));
    }

    private CompletableFuture<List<String>> ifMissing(String name) {
        return search.find(ConsumedTopic.of(name).topic(), false, ROUTE_WAIT).handle((route, thrown) -> {
            if (thrown == null) {
                return List.of();
            }
            RequestException failure = RequestException.of(thrown);
            if (failure.code() != FailureCode.UNKNOWN_TOPIC) {
                throw failure;
            }
            return List.of(name);
        });
    }

    private static CompletableFuture<List<String>> all(List<CompletableFuture<List<String>>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenApply(done ->
                        parts.stream().flatMap(part -> part.join().stream()).toList());
    }

    private CompletableFuture<List<String>> behind(String name) {
        if (!isQueue(name)) {
            return CompletableFuture.completedFuture(List.of(name));
        }
        return describe(SystemTopic.DLQ.group(name), true)
                .thenApply(owner -> Stream.concat(topicsOf(owner), readableFormerTopics(owner))
                        .filter(topic -> !isQueue(topic))
                        .map(topic -> ConsumedTopic.deadLetters(name, topic))
                        .toList());
    }

    private CompletableFuture<DescribeGroupResponse> describe(String group, boolean forDeadLetters) {
        DescribeGroupRequest request = DescribeGroupRequest.newBuilder()
                .setGroup(group)
                .setForDeadLetters(forDeadLetters)
                .build();
        return cluster.call(ApiKey.DESCRIBE_GROUP, request, patience);
    }

    private Stream<String> readableFormerTopics(DescribeGroupResponse owner) {
        List<String> denied = owner.getDeniedTopicsList();
        if (!denied.isEmpty() && !warnedOfDenied.getAndSet(true)) {
            LOG.warn(
                    "dead letters of group {} in its former topics {} are not consumed: this user may not receive from them",
                    owner.getGroup(),
                    denied);
        }
        return owner.getFormerTopicsList().stream();
    }

    private static Stream<String> topicsOf(DescribeGroupResponse group) {
        return group.getSubscriptionsList().stream().map(Subscription::getTopic);
    }

    private static boolean isQueue(String name) {
        return SystemTopic.DLQ.matches(name);
    }
}
