package io.raftmq.broker.gateway.common.lease;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.filter.SubscriptionCheck;
import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.Lease;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One client's part in a shared group. A front end translates requests into its calls. Owned by the client's event loop. */
public final class LeaseConsumer {
    public static final int MAX_TOPICS = 1_000;

    /** A push consumer begins to receive within seconds, on one of its connections. */
    private static final int STANDBY_SECONDS = 30;

    private final LeaseClient client;
    private final Profile profile;
    private final Membership membership;
    private final LeaseCalls calls;
    private final AutoRenewal renewal;
    private final Map<FeedKey, Feed> feeds = new HashMap<>();
    private final Set<Receive> receives = new LinkedHashSet<>();
    private final Map<String, Reservation> reservations = new HashMap<>();
    private boolean hasReceived;
    /** For how many more seconds it stays a member without a receive. */
    private long standbySeconds;

    private record FeedKey(Set<String> topics, int partition) {}

    /** The caller calls {@link #tick} once a second. */
    public LeaseConsumer(LeaseClient client, String group, Profile profile) {
        this.client = client;
        this.profile = profile;
        this.membership = new Membership(client, group, profile);
        this.calls = new LeaseCalls(client, group);
        this.renewal = new AutoRenewal(
                (source, lease, ms) ->
                        calls.submit(source, LeaseCalls.Kind.RENEW_REST, ms, "", LeaseCalls.runOf(lease)),
                new AttemptReports(calls));
    }

    /** If a report fails, the message gets one more delivery. */
    private record AttemptReports(LeaseCalls calls) implements AutoRenewal.Attempts {
        @Override
        public void begun(Source source, AckRun message, int invisibleMs) {
            var unused = calls.submit(source, LeaseCalls.Kind.BEGIN, invisibleMs, "", message);
        }

        @Override
        public void timedOut(Source source, AckRun message) {
            var unused =
                    calls.submit(source, LeaseCalls.Kind.RETRY_AFTER, 0, "the consume timeout has passed", message);
        }
    }

    /**
     * Refuses what a subscription may not have.
     *
     * @param topic its name in a subscription
     * @throws CallFailedException with BAD_FILTER
     */
    public static void checkFilter(String topic, String filter) {
        String problem = SubscriptionCheck.problem(topic, filter);
        if (problem != null) {
            throw new CallFailedException(ErrorCode.BAD_FILTER, problem);
        }
    }

    public String group() {
        return membership.group();
    }

    /**
     * Completes when the group is subscribed and has a position in each partition.
     *
     * @param filters all of the client's subscriptions, by its topic names
     * @param push whether the client receives all the time. If it does so elsewhere, these subscriptions may become outdated, and lapse
     */
    public CompletableFuture<?> declare(Map<String, String> filters, boolean push) {
        standbySeconds = push ? STANDBY_SECONDS : Long.MAX_VALUE;
        if (!push) {
            membership.followReceives();
        }
        List<Feed> declared = filters.keySet().stream()
                .map(topic -> feed(Set.of(topic), Demand.ALL))
                .toList();
        return membership
                .declare(filters)
                .thenCompose(subscribed -> FanOut.each(declared, client.loop(), Feed::startGroup));
    }

    /** Subscribes to all of a topic, and completes with the subscription version that its partitions expect. */
    public CompletableFuture<Long> subscribe(String topic) {
        return membership.require(Map.of(topic, FilterSyntax.ALL)).thenApply(subscribed -> versionFor(topic));
    }

    /** 0 unless the group subscribes to all of the topic. */
    public long versionFor(String topic) {
        return membership.version(topic, FilterSyntax.ALL);
    }

    /** The client is subscribing to a topic, and has not named its filter. Completes when the group keeps its messages. */
    public CompletableFuture<Boolean> expect(String topic) {
        Feed feed = feed(Set.of(topic), Demand.ALL);
        if (reservations.containsKey(topic) || !membership.mayReserve(topic)) {
            return feed.startGroup();
        }
        Reservation reservation = new Reservation(client, group(), profile, topic);
        reservations.put(topic, reservation);
        return reservation
                .begin()
                .thenCompose(started -> started ? CompletableFuture.completedFuture(true) : feed.startGroup());
    }

    /**
     * Begins a receive, and subscribes to its topics.
     *
     * @param open whether a response can still reach the client; asked from other threads too
     * @param memory counts the messages; the caller closes it
     */
    public Receive receive(Demand demand, BooleanSupplier open, @Nullable ReservedMemory memory) {
        Receive receive = new Receive(this, feed(demand.filters().keySet(), demand.partition()), demand, open, memory);
        receives.add(receive);
        hasReceived = true;
        receive.start();
        return receive;
    }

    /**
     * Renews what a receive with {@link Demand#RENEWED} delivers, until it is settled or overdue.
     *
     * @param lanes the indexes of the leases whose messages have a message group
     * @param first whether the consumer holds nothing else, so that a crash can be blamed on a suspect
     * @param released is told each number of them that the consumer no longer holds
     */
    public void hold(Leased leased, BitSet lanes, boolean first, IntConsumer released) {
        long nowMs = client.nowMs();
        for (int i = 0; i < leased.leases().size(); i++) {
            renewal.add(
                    leased.source(),
                    leased.leases().get(i),
                    first ? leased.header().getSuspectsList() : List.of(),
                    lanes.get(i),
                    released,
                    nowMs);
        }
    }

    /** Makes messages that the client did not get visible again, without counting an attempt. */
    public void handBack(Source source, List<Lease> leases) {
        leases.forEach(lease -> renewal.forget(source, lease));
        calls.handBack(source, leases);
    }

    /** See {@link LeaseCalls#failSuspects}. */
    public void failSuspects(Leased leased) {
        calls.failSuspects(leased);
    }

    /** As {@link LeaseCalls#submit}, for one message, which may have been received through any node. */
    public CompletableFuture<Boolean> settle(
            Source source, long position, long leaseId, LeaseCalls.Kind kind, int invisibleMs) {
        return calls.submit(source, kind, invisibleMs, "", LeaseCalls.runOf(position, leaseId))
                .thenApply(done -> {
                    boolean full = renewal.room() <= 0;
                    renewal.settled(source, position, leaseId, client.nowMs());
                    if (full && renewal.room() > 0) {
                        receives.forEach(Receive::wake);
                    }
                    return done;
                });
    }

    /** Follows each receive of a client that polls all its topics in turn. One that it leaves out is then known to be unsubscribed. */
    public void countTurn(String topic) {
        membership.countTurn(topic);
    }

    public void tick() {
        renewal.tick(consumeTimeoutMs(), client.nowMs());
        if (hasReceived || standbySeconds-- > 0) {
            membership.dropUnpolled(topic -> receives.stream().anyMatch(receive -> receive.reads(topic)));
            membership.tick();
        }
        feeds.values().forEach(Feed::tick);
        reservations.values().removeIf(reservation -> !reservation.tick());
    }

    /** The client has shut down, so what it holds goes to the other members at once. */
    public CompletableFuture<?> leave() {
        renewal.drain((source, lease) -> calls.handBack(source, List.of(lease)));
        return CompletableFuture.allOf(Stream.concat(
                        Stream.of(membership.leave()),
                        reservations.values().stream().map(Reservation::leave))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** The client is out of reach. Its leases are left to run out: it may still be working, and ack through another node. */
    public void close() {
        List.copyOf(receives).forEach(Receive::cancel);
    }

    private Feed feed(Set<String> topics, int partition) {
        FeedKey key = new FeedKey(topics, partition);
        Feed feed = feeds.get(key);
        if (feed == null) {
            if (feeds.size() >= MAX_TOPICS) {
                throw new CallFailedException(
                        ErrorCode.INVALID_ARGUMENT, "a consumer subscribes to at most " + MAX_TOPICS + " topics");
            }
            feed = new Feed(
                    client,
                    membership,
                    topics,
                    partition,
                    profile.start().subscribedAt(client.node().clockMs()));
            feeds.put(key, feed);
        }
        return feed;
    }

    /** Open receives share the room. None reserves any, since most wait on idle partitions. */
    int room(Demand demand) {
        if (!demand.isRenewed()) {
            return demand.maxMessages();
        }
        int room = renewal.room();
        return room <= 0 ? 0 : Math.min(demand.maxMessages(), Math.max(1, room / receives.size()));
    }

    void ended(Receive receive) {
        receives.remove(receive);
    }

    long consumeTimeoutMs() {
        return client.image().settingsOf(group()).consumeTimeoutMs();
    }

    LeaseClient client() {
        return client;
    }

    Profile profile() {
        return profile;
    }

    Membership membership() {
        return membership;
    }

    AutoRenewal renewal() {
        return renewal;
    }

    LeaseCalls calls() {
        return calls;
    }
}
