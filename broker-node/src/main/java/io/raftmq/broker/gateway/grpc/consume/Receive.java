package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.StatusOnly;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Lease;
import io.raftmq.client.wire.proto.LeaseTerms;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.ReceiveResponse;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One ReceiveMessage call. A single partition is long-polled. Several are asked in turn until one has messages, and those that have
 * none are left to the {@link Feed}'s watches. Owned by the client's event loop.
 */
final class Receive {
    private static final StatusOnly EMPTY = Statuses.only(Statuses.of(Code.MESSAGE_NOT_FOUND, "no new message"));
    private static final int MAX_BYTES = 1 << 20;
    /** More than this is decoded and hashed off the event loop. */
    private static final int INLINE_BYTES = 256 << 10;
    /** After this long a waiting receive looks for new partitions. */
    private static final long MAX_PARK_MS = 1_000;

    private static final long MAX_POLL_MS = 20_000;
    /** All members hear of a message and one gets it, so the others pause before they watch again. */
    private static final int WATCH_DELAY_MS = 20;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Rpc rpc;
    private final GroupMember member;
    private final Client client;
    private final ReceiveTerms terms;
    private final Feed feed;
    private final long deadlineMs;
    /** Of a receive that does not wait, and so cannot rely on watches. */
    private final Set<Source> asked = new HashSet<>();
    /** Failures that are reported only if no other partition has messages, and their own has not answered since. */
    private final Map<Source, Throwable> deferred = new HashMap<>();

    private @Nullable ScheduledFuture<?> alarm;
    private long askedAtMs;

    Receive(Rpc rpc, GroupMember member, ReceiveTerms terms) {
        this.rpc = rpc;
        this.member = member;
        this.client = member.client();
        this.terms = terms;
        this.feed = member.feed(terms.topic().getName());
        this.deadlineMs = Membership.nowMs() + terms.waitMs();
    }

    int stripe() {
        return terms.stripe();
    }

    void start() {
        member.receives().add(this);
        rpc.onCancel(this::endEmpty);
        Feed.Stripe stripe = feed.stripe(terms.stripe());
        // Java's client repeats the id if its last call timed out, and so has not got those messages.
        if (client.isJava() && !stripe.attemptId.isEmpty() && stripe.attemptId.equals(terms.attemptId())) {
            stripe.attemptId = "";
            stripe.handBack.run();
        }
        subscribe();
    }

    /** Only once: later this receive's filter may be older than the group's, and must not replace it. */
    private void subscribe() {
        var unused = CompletableFuture.completedFuture(terms.filter())
                .thenCompose(filter -> member.membership().require(feed.subscribedName(), filter))
                .whenComplete((done, thrown) -> {
                    if (thrown == null) {
                        advance();
                    } else {
                        fail(thrown);
                    }
                });
    }

    /** Goes on after a wait, during which the group's subscriptions may have changed. */
    void step() {
        if (alarm != null) {
            alarm.cancel(false);
            alarm = null;
        }
        if (rpc.isOpen() && client.isOpen()) {
            advance();
        } else {
            endEmpty();
        }
    }

    private void advance() {
        long leftMs = deadlineMs - Membership.nowMs();
        long version = member.membership().version(feed.subscribedName(), terms.filter());
        Feed.Stripe stripe = feed.stripe(terms.stripe());
        Source source = version > 0 ? next(stripe, leftMs) : null;
        if (version == 0 || !rpc.isOpen() || !client.isOpen()) {
            endEmpty();
        } else if (source != null) {
            ask(source, version, stripe.sources.size() == 1 ? Math.max(0, Math.min(leftMs, MAX_POLL_MS)) : 0);
        } else if (leftMs > 0) {
            feed.park(this);
            alarm = client.later(Math.min(leftMs, MAX_PARK_MS), () -> {
                if (feed.unpark(this)) {
                    step();
                }
            });
        } else if (!deferred.isEmpty()) {
            fail(deferred.values().iterator().next());
        } else {
            endEmpty();
        }
    }

    private @Nullable Source next(Feed.Stripe stripe, long leftMs) {
        for (int i = 0; i < stripe.sources.size(); i++) {
            Source source = stripe.sources.get(Math.floorMod(stripe.turn++, stripe.sources.size()));
            if (terms.waitMs() == 0 ? asked.add(source) : leftMs > 0 && !feed.isWatched(source)) {
                return source;
            }
        }
        return null;
    }

    private void ask(Source source, long version, long waitMs) {
        if (!rpc.charge(0)) {
            fail(Rpc.memoryFull());
            return;
        }
        askedAtMs = Membership.nowMs();
        int invisibleMs =
                terms.isPush() ? (int) Math.min(AutoRenewal.LEASE_MS, consumeTimeoutMs()) : terms.invisibleMs();
        ReceiveRequest request = feed.request(terms.group(), version, source)
                .setMaxMessages(terms.batchSize())
                .setMaxBytes(MAX_BYTES)
                .setMaxWaitMs((int) waitMs)
                .setInvisibleMs(invisibleMs)
                .setLaneInvisibleMs(terms.isPush() ? Math.min(AutoRenewal.LANE_LEASE_MS, invisibleMs) : 0)
                .setLaneRun(1)
                .setTerms(LeaseTerms.TERMS_NO_RETRY_DELAY)
                .build();
        var unused = client.poll(
                        Request.of(ApiKey.RECEIVE, request, ReceiveResponse.parser())
                                .withTimeout(TIMEOUT)
                                .retryingFor(Duration.ZERO),
                        rpc::isOpen)
                .thenAccept(response -> received(source, request, response))
                .exceptionally(thrown -> {
                    failed(source, thrown);
                    return null;
                });
    }

    private void received(Source source, ReceiveRequest request, Response<ReceiveResponse> response) {
        deferred.remove(source);
        List<Lease> leases = response.header().getLeasesList();
        int count = 0;
        for (Lease lease : leases) {
            count += lease.getCount();
        }
        if (count < terms.batchSize()
                && terms.waitMs() > 0
                && feed.stripe(terms.stripe()).sources.size() > 1) {
            feed.watch(source, request, count == 0 ? WATCH_DELAY_MS : 0);
        } else if (count == 0 && Membership.nowMs() - askedAtMs < request.getMaxWaitMs() / 2) {
            // The poll ended early: the leader holds as many as it may.
            feed.backOff(source);
        }
        if (count == 0) {
            step();
            return;
        }
        String topic = client.image().topic(source.topicUid()).map(Topic::name).orElse("");
        Supplier<Delivery> encode = () -> Delivery.of(terms, source, topic, response);
        CompletableFuture<Delivery> encoded;
        if (StoredRecord.uncompressedBytes(response.payload()) > INLINE_BYTES) {
            rpc.charge(response.payload().remaining());
            encoded = client.server().workers().run(encode, client.loop());
        } else {
            encoded = CompletableFuture.completedFuture(encode).thenApply(Supplier::get);
        }
        var unused = encoded.whenComplete((delivery, thrown) -> {
            if (thrown == null) {
                deliver(source, leases, delivery);
            } else {
                // The leases run out and count as attempts, so a corrupt batch ends as dead letters.
                fail(thrown);
            }
        });
    }

    private void deliver(Source source, List<Lease> leases, Delivery delivery) {
        LeaseCalls calls = member.leases();
        Runnable handBack = () -> calls.handBack(source, leases);
        if (!rpc.isOpen() || !client.isOpen()) {
            handBack.run();
            endEmpty();
            return;
        }
        if (terms.isPush()) {
            for (int i = 0; i < leases.size(); i++) {
                member.renewal()
                        .add(source, leases.get(i), delivery.lanes().get(i), consumeTimeoutMs(), Membership.nowMs());
            }
            Feed.Stripe stripe = feed.stripe(terms.stripe());
            stripe.attemptId = terms.attemptId();
            stripe.handBack = handBack;
        }
        rpc.onCancel(handBack);
        rpc.respond(delivery.frames());
        ended();
    }

    private void failed(Source source, Throwable thrown) {
        ErrorCode code = Futures.code(thrown);
        if (code == ErrorCode.DAMAGED_DATA || code == ErrorCode.DISK_FULL || code == ErrorCode.BUSY) {
            // An offline partition would turn every empty response into an error.
            if (client.image()
                    .partition(new GroupId(source.topicUid(), source.partition()))
                    .filter(Partition::isOffline)
                    .isEmpty()) {
                deferred.put(source, thrown);
            }
        } else if (!Statuses.isUnavailable(thrown)
                && code != ErrorCode.STALE_SUBSCRIPTION
                && code != ErrorCode.UNKNOWN_PARTITION) {
            fail(thrown);
            return;
        }
        feed.backOff(source);
        step();
    }

    private long consumeTimeoutMs() {
        return client.image().settingsOf(terms.group()).consumeTimeoutMs();
    }

    void endEmpty() {
        rpc.respond(EMPTY);
        ended();
    }

    private void fail(Throwable why) {
        rpc.fail(why);
        ended();
    }

    private void ended() {
        if (member.receives().remove(this)) {
            feed.ended(this);
        }
    }
}
