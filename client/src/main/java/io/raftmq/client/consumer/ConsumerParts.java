package io.raftmq.client.consumer;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.client.StreamMode;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.routing.ClusterCalls;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.wire.FilterSlips;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.Subscription;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What every consumer of one client is made from. Thread-safe. */
public final class ConsumerParts {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerParts.class);

    private final ClientOptions options;
    private final Routes routes;
    private final ClusterCalls cluster;
    private final LeaderCalls leaders;
    private final ClientThreads threads;
    private final AtomicInteger members = new AtomicInteger();
    /** Watches share their connections with sends and acks, and are not to crowd them out. */
    private final Semaphore roomForWatches;

    public ConsumerParts(
            ClientOptions options, Routes routes, ClusterCalls cluster, LeaderCalls leaders, ClientThreads threads) {
        this.options = options;
        this.routes = routes;
        this.cluster = cluster;
        this.leaders = leaders;
        this.threads = threads;
        this.roomForWatches = new Semaphore(options.maxInFlightRequests() / 4);
    }

    Routes routes() {
        return routes;
    }

    LeaderCalls leaders() {
        return leaders;
    }

    ClientThreads threads() {
        return threads;
    }

    OffsetCalls offsets() {
        return new OffsetCalls(leaders, options.adminTimeout());
    }

    Membership membership(String group, long revision, Map<String, String> subscriptions, boolean orderly) {
        warnOfFilters(group, subscriptions);
        SubscribeRequest.Builder request = SubscribeRequest.newBuilder()
                .setGroup(group)
                .setMember(memberId(options.clientId(), "-" + members.incrementAndGet()))
                .setOrderly(orderly)
                .setMode(GroupMode.SHARED)
                .setRevision(revision);
        subscriptions.forEach((topic, filter) -> request.addSubscriptions(
                Subscription.newBuilder().setTopic(topic).setFilter(filter)));
        return new Membership(cluster, threads, options.adminTimeout(), request.build());
    }

    /** An owner's id is made up, and never the same twice: whoever comes again under it must not pass for the owner. */
    Membership membership(StreamConsumerOptions stream) {
        String member = stream.member() != null
                ? stream.member()
                : memberId(
                        options.clientId(), "-" + UUID.randomUUID().toString().substring(0, 13));
        warnOfFilters(stream.group(), stream.subscriptions());
        SubscribeRequest.Builder request = SubscribeRequest.newBuilder()
                .setGroup(stream.group())
                .setMember(member)
                .setMode(
                        switch (stream.mode()) {
                            case QUEUE_BOUND -> GroupMode.QUEUE_BOUND;
                            case EXCLUSIVE -> GroupMode.EXCLUSIVE;
                            case BROADCAST -> GroupMode.BROADCAST;
                        })
                .setRevision(stream.revision());
        stream.subscriptions()
                .forEach((topic, filter) -> request.addSubscriptions(
                        Subscription.newBuilder().setTopic(topic).setFilter(filter)));
        return new Membership(cluster, threads, options.adminTimeout(), request.build());
    }

    /** Brokers take 255 printable ASCII characters. A client id that has to be changed for that stays distinct by its hash. */
    private static String memberId(String clientId, String suffix) {
        String ascii = clientId.replaceAll("[^ -~]", "_");
        if (ascii.equals(clientId) && clientId.length() + suffix.length() <= 255) {
            return clientId + suffix;
        }
        UUID hash = UUID.nameUUIDFromBytes(clientId.getBytes(StandardCharsets.UTF_8));
        return ascii.substring(0, Math.min(ascii.length(), 200))
                + '-'
                + hash.toString().substring(0, 13)
                + suffix;
    }

    private static void warnOfFilters(String group, Map<String, String> subscriptions) {
        subscriptions.forEach((topic, filter) -> warnOfFilter("group " + group + ", topic " + topic, filter));
    }

    static void warnOfFilter(String consumer, String filter) {
        String warning = FilterSlips.warning(filter);
        if (warning != null) {
            LOG.warn("{}: {}", consumer, warning);
        }
    }

    /** @param onNews called on the client's threads when something changed */
    Ownership ownership(StreamConsumerOptions stream, Membership membership, Runnable onNews) {
        return stream.mode() == StreamMode.BROADCAST
                ? new WholeOwnership(
                        membership, List.copyOf(stream.subscriptions().keySet()), routes, threads, onNews)
                : new AssignedOwnership(membership, cluster, threads, onNews);
    }

    ConsumedTopics consumedTopics(Set<String> subscribed) {
        return new ConsumedTopics(
                subscribed, cluster, routes, threads, options.adminTimeout(), options.waitForTopics());
    }

    StartPositions startPositions(StartFrom startFrom) {
        return new StartPositions(startFrom, routes, threads);
    }

    LeaseCalls leaseCalls(Membership membership, StartPositions start, Ordering ordering) {
        return new LeaseCalls(leaders, threads, membership, start, ordering);
    }

    Watches watches(LeaseCalls calls) {
        return new Watches(calls, threads, roomForWatches);
    }
}
