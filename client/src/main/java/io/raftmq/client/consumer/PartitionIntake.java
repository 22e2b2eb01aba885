package io.raftmq.client.consumer;

import io.netty.util.Timeout;
import io.raftmq.client.BatchMessageListener;
import io.raftmq.client.BatchResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Lease;
import io.raftmq.client.MessageView;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.claim.ClaimPipeline;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ChangeInvisibleResponse;
import io.raftmq.client.wire.proto.LeaseTerms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition of a push consumer: long-polls its leader while there is room, hands messages to the listener's threads,
 * and sees each to its outcome. Thread-safe.
 */
final class PartitionIntake {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionIntake.class);
    private static final Duration LONG_POLL = Duration.ofSeconds(5);
    /** Renewed while the message is held, a lease need not be long: what a dead consumer held waits for its end. */
    private static final Duration LONGEST_LEASE = Duration.ofMinutes(1);

    private static final Duration AFTER_FAILURE = Duration.ofMillis(500);
    private static final Duration AFTER_JOINING = Duration.ofMillis(20);
    /** A receive that is not answered by then is probably parked, and keeps other partitions waiting no longer. */
    private static final Duration RESERVATION = Duration.ofMillis(100);

    private static final Duration LANE_RESERVATION = Duration.ofSeconds(1);
    private static final Duration LANE_ACK_LINGER = Duration.ofMillis(2);
    /** How long a closing consumer waits for a receive that could not be cancelled to return what was just handed back. */
    private static final Duration UNCANCELLED_WAIT = Duration.ofMillis(250);
    /** How long other listener calls wait for the broker before and after one that runs alone. */
    private static final Duration ALONE_PATIENCE = Duration.ofSeconds(5);

    private static final int MAX_RECEIVE = 1_000;
    private static final int MAX_RECEIVE_BYTES = 1 << 20;

    private final TopicPartition partition;
    private final long topicUid;
    private final Runnable onGone;
    private final PushConsumerOptions options;
    private final LeaseCalls calls;
    private final Membership membership;
    private final BatchMessageListener listener;
    private final int batchSize;
    private final Executor listeners;
    private final Prefetch prefetch;
    private final Isolation isolation;
    private final ClientThreads threads;
    private final PushCounters counters;
    private final BatchGatherer<HeldMessage> batches;
    private final OutcomeQueue outcomes;
    private final LaneAcks laneAcks;
    private final PipelinedClaims claims;
    private final LaneQueues<HeldMessage> lanes = new LaneQueues<>();
    private final Renewals renewals;
    private final Renewals laneRenewals;
    private final ConcurrentHashMap<Long, HeldMessage> held = new ConcurrentHashMap<>();
    private final long cancelId = LeaseCalls.newCancelId();
    /** Completes when the answer to the latest receive has been taken in. */
    private CompletableFuture<?> receive = CompletableFuture.completedFuture(null);
    /** After {@link #stop}: completes when no receive is expected to bring anything more. */
    private volatile CompletableFuture<?> drained = CompletableFuture.completedFuture(null);
    /** The last receive got all that it asked for. */
    private boolean backlog;

    private int pendingMessages;
    private long pendingBytes;
    private boolean receiving;
    private volatile boolean gone;
    private volatile boolean stopped;

    /**
     * @param topicUid of the one topic that this is about
     * @param onGone called on the client's threads when there is no such topic any more, or another one has its name
     */
    PartitionIntake(
            TopicPartition partition,
            long topicUid,
            Runnable onGone,
            PushConsumerOptions options,
            LeaseCalls anyTopics,
            Membership membership,
            Listening listening,
            Executor listeners,
            Prefetch prefetch,
            Isolation isolation,
            ClientThreads threads,
            PushCounters counters) {
        this.partition = partition;
        this.topicUid = topicUid;
        this.onGone = onGone;
        this.options = options;
        this.calls = anyTopics.of(topicUid);
        this.membership = membership;
        this.listener = listening.listener();
        this.batchSize = listening.size();
        this.listeners = listeners;
        this.prefetch = prefetch;
        this.isolation = isolation;
        this.threads = threads;
        this.counters = counters;
        this.outcomes = new OutcomeQueue(partition, calls, threads, options.ackDelay(), counters);
        this.laneAcks = new LaneAcks(partition, runs -> calls.ack(partition, runs), LANE_ACK_LINGER, threads, counters);
        this.claims = new PipelinedClaims(listening.claims(), threads);
        this.batches = new BatchGatherer<>(listening.size(), listening.patience(), threads, this::hand);
        this.renewals = new Renewals(partition, calls, this::lease, counters);
        this.laneRenewals = new Renewals(partition, calls, this::laneLease, counters);
    }

    /** Whether that topic has taken the place of this one. Who tells of an earlier one has not heard of this yet. */
    boolean isFollowedBy(long topic) {
        return topic > topicUid || (topic < topicUid && gone);
    }

    /** Asks for more when it is this partition's turn, if there is room and nothing is asked for already. */
    void receiveMore() {
        boolean more;
        synchronized (this) {
            if (stopped
                    || receiving
                    || pendingMessages >= options.maxPendingMessages()
                    || pendingBytes >= options.maxPendingBytes()
                    || membership.ended() != null) {
                return;
            }
            receiving = true;
            more = backlog;
        }
        prefetch.request(more, this::receive);
    }

    private void receive(Prefetch.Grant grant) {
        CompletableFuture<Void> takenIn = new CompletableFuture<>();
        LeaseCalls.Receive what;
        boolean reserves;
        synchronized (this) {
            int room = Math.min(options.maxPendingMessages() - pendingMessages, MAX_RECEIVE);
            what = new LeaseCalls.Receive(
                    (int) Math.min(room, (long) grant.calls() * batchSize),
                    MAX_RECEIVE_BYTES,
                    Math.min(options.maxPendingBytes() - pendingBytes, LeaseCalls.MAX_DECODED_BYTES),
                    lease(),
                    longPoll(),
                    LeaseTerms.TERMS_PREFETCH,
                    cancelId);
            reserves = backlog;
            receive = takenIn;
        }
        Timeout expiry = reserves ? threads.after(RESERVATION, grant::release) : null;
        AtomicLong askedNanos = new AtomicLong(System.nanoTime());
        CompletableFuture<Leased> asked = calls.receive(partition, what, () -> {
            askedNanos.set(System.nanoTime());
            return !stopped;
        });
        var unused = Completion.after(
                        asked, leased -> received(leased, what.max(), askedNanos.get()), this::notReceived)
                .thenRun(() -> {
                    takenIn.complete(null);
                    if (expiry != null) {
                        expiry.cancel();
                    }
                    grant.release();
                });
    }

    /** @param leasedSince when they were asked for last, not when the answer came: on the safe side, by at most the long poll */
    private void received(Leased leased, int asked, long leasedSince) {
        synchronized (this) {
            backlog = leased.messages().size() >= asked;
            for (MessageView message : leased.messages()) {
                pendingMessages++;
                pendingBytes += StoredBatches.bytes(message);
            }
        }
        try {
            takeIn(leased.messages(), leased.suspects(), leasedSince);
        } finally {
            synchronized (this) {
                receiving =
                        false; // not before: the prefetch must know of these messages when it grants the next receive
            }
            receiveMore();
        }
    }

    private void takeIn(List<MessageView> messages, Set<Long> suspects, long leasedSince) {
        counters.received.add(messages.size());
        counters.pending.add(messages.size());
        List<HeldMessage> arrived = new ArrayList<>(messages.size());
        for (MessageView message : messages) {
            Lease lease = message.lease();
            String lane = lane(message);
            Duration life = lane == null ? lease() : laneLease();
            boolean suspect = !suspects.isEmpty()
                    && suspects.contains(LeasedOffset.of(message, 0).offset());
            long deadlineNanos = leasedSince + life.toNanos();
            ClaimPipeline.Ticket ticket = lane == null && !suspect ? claims.enqueue(message, deadlineNanos) : null;
            HeldMessage mine = new HeldMessage(message, lease == null ? 0 : lease.id(), deadlineNanos, suspect, ticket);
            held.put(mine.place(), mine);
            if (lane == null || lanes.enter(lane, mine)) {
                arrived.add(mine);
            }
        }
        if (stopped) {
            handBackAll();
        } else {
            handOver(arrived); // not before all have queued up: one that fails at once takes those behind it along
        }
    }

    private void handOver(List<HeldMessage> messages) {
        List<HeldMessage> together = new ArrayList<>(messages.size());
        for (HeldMessage message : messages) {
            if (message.isSuspect()) {
                hand(List.of(message));
            } else {
                together.add(message);
                if (lane(message.message()) != null) {
                    laneAcks.expect(message);
                }
            }
        }
        batches.add(together);
    }

    /** What the message must keep its order in, or null. */
    private @Nullable String lane(MessageView message) {
        return options.orderly() ? "" : message.messageGroup();
    }

    private void hand(List<HeldMessage> batch) {
        batch.forEach(HeldMessage::handedOver);
        prefetch.add();
        try {
            listeners.execute(() -> consume(batch));
        } catch (RejectedExecutionException e) {
            prefetch.remove();
            batch.forEach(this::handBack); // closing
        } catch (OutOfMemoryError e) {
            prefetch.remove();
            LOG.warn(
                    "group {}: {}: no thread available for the listener, retrying: {}",
                    options.group(),
                    partition,
                    e.toString());
            threads.after(AFTER_FAILURE, () -> hand(batch));
        }
    }

    private void notReceived(RequestException failure) {
        synchronized (this) {
            receiving = false;
        }
        if (stopped || failure.code() == FailureCode.CLOSED) {
            return;
        }
        if (failure.code() == FailureCode.STALE_SUBSCRIPTION) {
            Completion.then(membership.join(), nothing -> threads.after(AFTER_JOINING, this::receiveMore), thrown -> {
                LOG.warn("group {}: {}: {}", options.group(), partition, thrown.summary());
                threads.after(AFTER_FAILURE, this::receiveMore);
            });
            return;
        }
        if (failure.code() == FailureCode.UNKNOWN_TOPIC) {
            gone = true;
            threads.after(Duration.ZERO, onGone); // not here, perhaps under this intake's lock
        }
        LOG.warn("group {}: {}: receive failed, retrying: {}", options.group(), partition, failure.summary());
        Duration advised = Duration.ofMillis(failure.retryAfterMs());
        threads.after(advised.compareTo(AFTER_FAILURE) > 0 ? advised : AFTER_FAILURE, this::receiveMore);
    }

    private void consume(List<HeldMessage> batch) {
        HeldMessage first = batch.get(0);
        boolean alone = first.isSuspect() && !first.isSettled();
        int permits = isolation.enter(alone);
        long callNanos = -1;
        try {
            batch.forEach(this::dequeued);
            List<HeldMessage> mine = begin(batch);
            if (!mine.isEmpty() && (!alone || announceAlone(first))) {
                long startNanos = System.nanoTime();
                listen(mine);
                callNanos = System.nanoTime() - startNanos;
            }
        } finally {
            if (alone) {
                var unused = awaitBroker(flushOutcomes()); // or it is blamed if the next message kills the process
            }
            isolation.leave(permits);
            if (callNanos < 0) {
                prefetch.remove();
            } else {
                prefetch.finished(callNanos);
            }
        }
    }

    /** Those of the batch that the listener is to get. */
    private List<HeldMessage> begin(List<HeldMessage> batch) {
        List<HeldMessage> mine = new ArrayList<>(batch.size());
        for (HeldMessage message : batch) {
            if (stopped) {
                handBack(message);
            } else if (message.begin()) {
                if (message.isLost(System.nanoTime())) {
                    drop(message);
                } else {
                    mine.add(message);
                }
            }
        }
        return mine;
    }

    /** Somebody else has it, or soon will. */
    private void drop(HeldMessage message) {
        held.remove(message.place(), message);
        claims.cancel(message);
        endTurn(message, false);
    }

    /** Tells the broker that a suspect is begun; false if its lease turns out to be lost. */
    private boolean announceAlone(HeldMessage suspect) {
        LOG.warn(
                "group {}: {}: {} is processed in isolation because consumers holding it repeatedly"
                        + " stopped responding",
                options.group(),
                partition,
                suspect.message().id());
        Duration life = lane(suspect.message()) == null ? lease() : laneLease();
        ChangeInvisibleResponse answer =
                awaitBroker(calls.beginAlone(partition, new LeasedOffset(suspect.place(), suspect.leaseId()), life));
        boolean lost = answer != null && answer.getResultsList().contains(ErrorCode.LEASE_EXPIRED.id());
        if (lost) {
            drop(suspect);
        }
        return !lost;
    }

    /** Null if the request fails or takes too long. */
    private static <T> @Nullable T awaitBroker(CompletableFuture<T> request) {
        return request.exceptionally(failure -> null)
                .completeOnTimeout(null, ALONE_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private void listen(List<HeldMessage> mine) {
        BatchResult result = BatchResult.retryAll();
        @Nullable Failure thrown = null;
        ClaimPipeline.Ticket ticket = mine.get(0).ticket();
        try {
            BatchResult said = ticket != null
                    ? Listening.resultOfOne(ticket.process(mine.get(0).message()))
                    : listener.onMessages(
                            mine.stream().map(HeldMessage::message).toList());
            result = said == null ? result : said;
        } catch (RuntimeException e) {
            thrown = Failure.thrown(e);
            LOG.warn("group {}: {}: the listener threw an exception for {}", options.group(), partition, ids(mine), e);
        } catch (Error e) {
            thrown = Failure.thrown(e);
            LOG.error("group {}: {}: the listener threw an exception for {}", options.group(), partition, ids(mine), e);
            throw e;
        } finally {
            for (HeldMessage message : mine) {
                Failure failure = thrown != null ? thrown : Failure.of(result, message.message());
                if (ticket == null) {
                    settle(message, failure);
                } else {
                    claims.whenSettled(ticket, () -> settle(message, failure));
                }
            }
        }
    }

    private static String ids(List<HeldMessage> batch) {
        String first = batch.get(0).message().id().toString();
        return batch.size() == 1 ? first : first + " and " + (batch.size() - 1) + " more";
    }

    /** No queue has the message any more, so its memory is free for another. */
    private void dequeued(HeldMessage mine) {
        endPending(mine);
        int bytes = StoredBatches.bytes(mine.message());
        synchronized (this) {
            pendingMessages--;
            pendingBytes -= bytes;
        }
        receiveMore();
    }

    private void endPending(HeldMessage mine) {
        if (mine.endPending()) {
            counters.pending.decrement();
        }
    }

    /** @param failure null: it succeeded */
    private void settle(HeldMessage mine, @Nullable Failure failure) {
        (failure == null ? counters.succeeded : counters.failed).increment();
        if (!end(mine, failure)) {
            counters.lateAcks.increment(); // it took too long, and the message was given up
        }
    }

    private boolean end(HeldMessage mine, @Nullable Failure failure) {
        return mine.settle(lease -> {
            held.remove(mine.place(), mine);
            if (failure != null) {
                outcomes.fail(lease, withDelay(failure, mine.message().attempt()));
                endTurn(mine, false);
            } else if (lane(mine.message()) == null) {
                outcomes.ack(lease);
            } else {
                ackInLane(mine, lease);
            }
        });
    }

    /** Keeps a thread's place for the next message of its lane, but not while the partition has no leader. */
    private void ackInLane(HeldMessage mine, LeasedOffset lease) {
        prefetch.add();
        Timeout expiry = threads.after(LANE_RESERVATION, prefetch::remove);
        var unused = laneAcks.ack(mine, lease, mine.nanosSinceBegin()).thenAccept(acked -> {
            endTurn(mine, acked);
            if (expiry == null || expiry.cancel()) {
                prefetch.remove();
            }
        });
    }

    /**
     * It is the turn of the next message of its lane. Unless this one was acked, what came with it was taken back by the
     * broker and is not to be consumed.
     */
    private void endTurn(HeldMessage mine, boolean acked) {
        String lane = lane(mine.message());
        if (lane == null || stopped) {
            return;
        }
        if (!acked) {
            laneAcks.forget(mine);
            for (HeldMessage behind : lanes.abandon(lane, other -> other.leaseId() == mine.leaseId())) {
                held.remove(behind.place(), behind);
                dequeued(behind);
            }
        }
        HeldMessage next = lanes.next(lane);
        if (next != null) {
            handOver(List.of(next));
        }
    }

    /** This consumer's own retry delays, if it has any, hold where the listener named none. */
    private Failure withDelay(Failure failure, int attempt) {
        List<Duration> ladder = options.retryDelays();
        return failure.delay() != null || ladder.isEmpty()
                ? failure
                : new Failure(
                        ladder.get(Math.max(0, Math.min(attempt, ladder.size()) - 1)),
                        failure.reject(),
                        failure.note());
    }

    private Duration lease() {
        Duration own = options.lease();
        return own == null ? shorter(membership.consumeTimeout(), LONGEST_LEASE) : own;
    }

    /** Short against the leases: a lease is taken to have begun when it was asked for. */
    private Duration longPoll() {
        return shorter(laneLease().dividedBy(2), LONG_POLL);
    }

    private Duration laneLease() {
        return shorter(lease(), options.messageGroupLease());
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** Unless it was begun: visible at once, and no attempt counted. */
    private void handBack(HeldMessage mine) {
        boolean untouched = mine.settleIfNotBegun(lease -> {
            held.remove(mine.place(), mine);
            outcomes.handBack(lease);
            endTurn(mine, false);
        });
        if (untouched) {
            claims.cancel(mine);
            endPending(mine);
        }
    }

    private void handBackAll() {
        held.values().forEach(this::handBack);
        var unused = outcomes.flush();
    }

    /** What no thread came to in time is for other members. It keeps its room here until a thread has dequeued it. */
    private void handBackSurplus() {
        long longest = options.maxProcessing().toNanos();
        long usual = Math.min(longest, Prefetch.LONGEST_WAIT.toNanos());
        for (HeldMessage mine : held.values()) {
            if (mine.hasWaited(mine.isSuspect() ? longest : usual)) { // a suspect waits for all other calls to end
                prefetch.stalled();
                handBack(mine);
            }
        }
    }

    /** Renews the leases that need it, but not for ever; called every so often. */
    void renew() {
        handBackSurplus();
        long bound = options.maxProcessing().toNanos();
        held.values().forEach(mine -> mine.endIfHung(bound, this::endHung));
        Map<Boolean, List<HeldMessage>> byOrder =
                held.values().stream().collect(Collectors.partitioningBy(mine -> lane(mine.message()) != null));
        renewals.renew(byOrder.getOrDefault(false, List.of()));
        laneRenewals.renew(byOrder.getOrDefault(true, List.of()));
    }

    /** The listener may never return: the message is for another attempt, as if it had failed. */
    private void endHung(HeldMessage mine) {
        String why = "the listener had not returned after " + options.maxProcessing();
        if (end(mine, new Failure(null, false, why))) {
            counters.overdue.increment();
            LOG.warn(
                    "group {}: {}: {} will be redelivered: {}",
                    options.group(),
                    partition,
                    mine.message().id(),
                    why);
        }
    }

    /** Takes nothing more, and hands back at once what has not begun, as well as what still arrives. */
    void stop() {
        CompletableFuture<?> last;
        synchronized (this) {
            stopped = true;
            last = receive;
        }
        // Before anything is handed back, or this consumer's own parked receive would lease it again.
        CompletableFuture<Boolean> cancelled =
                last.isDone() ? CompletableFuture.completedFuture(true) : calls.cancel(partition, cancelId);
        boolean heldAny = !held.isEmpty();
        handBackAll();
        CompletableFuture<?> handedBack = outcomes.flush();
        drained = cancelled.thenCombine(handedBack, (done, nothing) -> done).thenCompose(done -> {
            Duration patience = done ? LONG_POLL : heldAny ? UNCANCELLED_WAIT : Duration.ZERO;
            return last.copy().completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS);
        });
    }

    /** Sends what became of messages; completes when that, and all before, is answered. */
    CompletableFuture<?> flush() {
        return CompletableFuture.allOf(flushOutcomes(), drained).thenCompose(nothing -> flushOutcomes());
    }

    private CompletableFuture<?> flushOutcomes() {
        return CompletableFuture.allOf(renewals.answered(), laneRenewals.answered(), claims.drained())
                .thenCompose(nothing -> CompletableFuture.allOf(outcomes.flush(), laneAcks.drained()));
    }
}
