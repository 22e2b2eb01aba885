package io.raftmq.client.consumer;

import io.netty.util.Timeout;
import io.raftmq.client.Lease;
import io.raftmq.client.MessageView;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.claim.ClaimPipeline;
import io.raftmq.client.net.ClientThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The messages that a push consumer has leased from one partition: keeps their order, renews their leases and settles them. Thread-safe. */
final class HeldMessages {
    private static final Logger LOG = LoggerFactory.getLogger(HeldMessages.class);
    private static final Duration LANE_RESERVATION = Duration.ofSeconds(1);
    private static final Duration LANE_ACK_LINGER = Duration.ofMillis(2);

    private final BatchGatherer<HeldMessage> batches;
    private final OutcomeQueue outcomes;
    private final LaneAcks laneAcks;
    private final PipelinedClaims claims;
    private final LaneQueues<HeldMessage> lanes = new LaneQueues<>();
    private final Renewals renewals;
    private final Renewals laneRenewals;
    private final ConcurrentHashMap<Long, HeldMessage> held = new ConcurrentHashMap<>();
    private final TopicPartition partition;
    private final PushTerms terms;
    private final Prefetch prefetch;
    private final ClientThreads threads;
    private final PushCounters counters;
    private final Consumer<MessageView> onDequeued;
    private final Consumer<List<HeldMessage>> hand;
    private volatile boolean stopped;

    /** @param hand takes the messages of one listener call */
    HeldMessages(
            TopicPartition partition,
            PushTerms terms,
            Prefetch prefetch,
            ClientThreads threads,
            PushCounters counters,
            Consumer<MessageView> onDequeued,
            Consumer<List<HeldMessage>> hand,
            LeaseCalls calls,
            Listening listening) {
        this.partition = partition;
        this.terms = terms;
        this.prefetch = prefetch;
        this.threads = threads;
        this.counters = counters;
        this.onDequeued = onDequeued;
        this.hand = hand;
        this.outcomes =
                new OutcomeQueue(partition, calls, threads, terms.options().ackDelay(), counters);
        this.laneAcks = new LaneAcks(partition, runs -> calls.ack(partition, runs), LANE_ACK_LINGER, threads, counters);
        this.claims = new PipelinedClaims(listening.claims(), threads);
        this.batches = new BatchGatherer<>(listening.size(), listening.patience(), threads, hand);
        this.renewals = new Renewals(partition, calls, terms::lease, counters);
        this.laneRenewals = new Renewals(partition, calls, terms::laneLease, counters);
    }

    void takeIn(List<MessageView> messages, Set<Long> suspects, long leasedSince) {
        counters.received.add(messages.size());
        counters.pending.add(messages.size());
        List<HeldMessage> arrived = new ArrayList<>(messages.size());
        Map<String, AckWindow> windows = new HashMap<>();
        for (MessageView message : messages) {
            Lease lease = message.lease();
            String lane = terms.lane(message);
            Duration life = terms.leaseOf(message);
            boolean suspect = !suspects.isEmpty()
                    && suspects.contains(LeasedOffset.of(message, 0).offset());
            long deadlineNanos = leasedSince + life.toNanos();
            ClaimPipeline.Ticket ticket = lane == null && !suspect ? claims.enqueue(message, deadlineNanos) : null;
            HeldMessage mine = new HeldMessage(message, lease == null ? 0 : lease.id(), deadlineNanos, suspect, ticket);
            if (lane != null && terms.options().messageGroupAckWindow() > 1) {
                joinWindow(mine, lane, windows);
            }
            held.put(mine.place(), mine);
            if (lane == null || lanes.enter(lane, mine)) {
                arrived.add(mine);
            }
        }
        if (stopped) {
            var unused = handBackAll();
        } else {
            handOver(arrived); // not before all have queued up: one that fails at once takes those behind it along
        }
    }

    /** A suspect joins none: the broker counts a crash against it only if it is the head of its lane. */
    private void joinWindow(HeldMessage mine, String lane, Map<String, AckWindow> windows) {
        if (mine.isSuspect()) {
            windows.remove(lane);
            return;
        }
        AckWindow window = windows.get(lane);
        if (window == null || !window.extend(mine.leaseId())) {
            window = new AckWindow(terms.options().messageGroupAckWindow(), mine.leaseId());
            windows.put(lane, window);
        }
        mine.join(window);
    }

    private void handOver(List<HeldMessage> messages) {
        List<HeldMessage> together = new ArrayList<>(messages.size());
        for (HeldMessage message : messages) {
            if (message.isSuspect()) {
                hand.accept(List.of(message));
            } else {
                together.add(message);
                if (terms.lane(message.message()) != null) {
                    laneAcks.expect(message);
                }
            }
        }
        batches.add(together);
    }

    /** Those of the batch that the listener is to get. */
    List<HeldMessage> begin(List<HeldMessage> batch) {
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
    void drop(HeldMessage message) {
        held.remove(message.place(), message);
        claims.cancel(message);
        endTurn(message, false);
    }

    /** No queue has the message any more, so its memory is free for another. */
    void dequeued(HeldMessage mine) {
        endPending(mine);
        onDequeued.accept(mine.message());
    }

    private void endPending(HeldMessage mine) {
        if (mine.endPending()) {
            counters.pending.decrement();
        }
    }

    /** The listener has returned. A message with a claim is settled after its claim. */
    void returned(HeldMessage mine, @Nullable Failure failure) {
        ClaimPipeline.Ticket ticket = mine.ticket();
        if (ticket == null) {
            settle(mine, failure);
        } else {
            claims.whenSettled(ticket, () -> settle(mine, failure));
        }
    }

    /** @param failure null: it succeeded */
    private void settle(HeldMessage mine, @Nullable Failure failure) {
        if (failure != null && handBackIfUnclaimed(mine)) {
            return;
        }
        (failure == null ? counters.succeeded : counters.failed).increment();
        if (!end(mine, failure)) {
            counters.lateAcks.increment(); // it took too long, and the message was given up
        }
    }

    private boolean end(HeldMessage mine, @Nullable Failure failure) {
        return mine.settle(lease -> {
            held.remove(mine.place(), mine);
            if (failure != null) {
                fail(mine, lease, failure);
            } else if (terms.lane(mine.message()) == null) {
                outcomes.ack(lease);
            } else {
                ackInLane(mine, lease);
            }
        });
    }

    /** The broker counts an attempt, and applies its delay, only for the head of a lane, so earlier acks go first. */
    private void fail(HeldMessage mine, LeasedOffset lease, Failure failure) {
        laneAcks.afterEarlierAcks(mine, committed -> {
            if (committed) {
                outcomes.fail(lease, withDelay(failure, mine.message().attempt()));
            } else {
                counters.lateAcks.increment();
            }
            endTurn(mine, false);
        });
    }

    /** Keeps a thread's place for the next message of its lane, but not while the partition has no leader. */
    private void ackInLane(HeldMessage mine, LeasedOffset lease) {
        CompletableFuture<Boolean> turn = laneAcks.ack(mine, lease, mine.nanosSinceBegin());
        if (turn.isDone()) {
            endTurn(mine, turn.join());
            return;
        }
        prefetch.add();
        Timeout expiry = threads.after(LANE_RESERVATION, prefetch::remove);
        var unused = turn.thenAccept(acked -> {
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
        String lane = terms.lane(mine.message());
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
        List<Duration> ladder = terms.options().retryDelays();
        return failure.delay() != null || ladder.isEmpty()
                ? failure
                : new Failure(
                        ladder.get(Math.max(0, Math.min(attempt, ladder.size()) - 1)),
                        failure.reject(),
                        failure.note());
    }

    /** Unless it was begun: visible at once, and no attempt counted. */
    void handBack(HeldMessage mine) {
        boolean untouched = mine.settleIfNotBegun(lease -> handBack(mine, lease));
        if (untouched) {
            claims.cancel(mine);
            endPending(mine);
        }
    }

    private void handBack(HeldMessage mine, LeasedOffset lease) {
        held.remove(mine.place(), mine);
        outcomes.handBack(lease);
        endTurn(mine, false);
    }

    /** The application has not seen such a message, so no attempt is counted. Receives pause, since more claims would fail too. */
    private boolean handBackIfUnclaimed(HeldMessage mine) {
        if (!mine.isUnclaimed()) {
            return false;
        }
        if (prefetch.pause()) {
            threads.after(ListenerCall.UNCLAIMED_PAUSE, prefetch::resume);
        }
        mine.settle(lease -> handBack(mine, lease));
        return true;
    }

    CompletableFuture<?> handBackAll() {
        held.values().forEach(this::handBack);
        return outcomes.flush();
    }

    /** What no thread came to in time is for other members. It keeps its room here until a thread has dequeued it. */
    private void handBackSurplus() {
        long longest = terms.options().maxProcessing().toNanos();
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
        long bound = terms.options().maxProcessing().toNanos();
        held.values().forEach(mine -> mine.endIfHung(bound, this::endHung));
        Map<Boolean, List<HeldMessage>> byOrder =
                held.values().stream().collect(Collectors.partitioningBy(mine -> terms.lane(mine.message()) != null));
        renewals.renew(byOrder.getOrDefault(false, List.of()));
        laneRenewals.renew(byOrder.getOrDefault(true, List.of()));
    }

    /** The listener may never return: the message is for another attempt, as if it had failed. */
    private void endHung(HeldMessage mine) {
        String why = "the listener had not returned after " + terms.options().maxProcessing();
        if (!handBackIfUnclaimed(mine) && end(mine, new Failure(null, false, why))) {
            counters.overdue.increment();
            LOG.warn(
                    "group {}: {}: {} will be redelivered: {}",
                    terms.options().group(),
                    partition,
                    mine.message().id(),
                    why);
        }
    }

    CompletableFuture<?> flushOutcomes() {
        return CompletableFuture.allOf(renewals.answered(), laneRenewals.answered(), claims.drained())
                .thenCompose(nothing -> CompletableFuture.allOf(outcomes.flush(), laneAcks.drained()))
                .thenCompose(nothing -> outcomes.flush()); // failures that waited for acks
    }

    /** From now on messages are handed back instead of being begun. */
    void stop() {
        stopped = true;
    }

    boolean isEmpty() {
        return held.isEmpty();
    }
}
