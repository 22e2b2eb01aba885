package io.raftmq.client.producer;

import io.raftmq.client.FailureCode;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.ErrorCode.Retry;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.ProduceResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the messages of one partition, in order, several batches on the way at once.
 *
 * <p>A batch that is not full leaves while fewer than {@link #EAGER} requests are on the way, so a lone message never
 * waits; if the producer has much on its way, it first gathers as {@link SendWindow} says. Full ones, and those that are
 * big enough, leave up to the option's limit.
 *
 * <pre>
 * IDENTIFYING -> FLOWING -> SETTLING -> RESTING -> FLOWING
 *      ^                        |
 *      +-- a hole in the sequences
 * </pre>
 *
 * After a failure nothing new is sent until everything on the way is answered (SETTLING); then {@link Verdict} decides,
 * and what remains is sent again from the first one. Thread-safe; its lock is never held across I/O, since sending only
 * hands a task to an event loop.
 */
final class PartitionSender {
    private enum Phase {
        FLOWING,
        SETTLING,
        RESTING,
        IDENTIFYING,
        CLOSED
    }

    private static final Logger LOG = LoggerFactory.getLogger(PartitionSender.class);
    private static final int EAGER = 2;
    private static final Duration STALLED_AFTER = Duration.ofSeconds(1);

    private final PartitionLink link;
    private final ProducerOptions options;
    private final Duration requestTimeout;
    private final ProducerIds ids;
    private final Completions completions;
    private final ClientThreads threads;

    private final SendRetries retries;
    private final UndecidedSends undecided;

    /** Without sequences the partition takes what comes, so order is kept by one batch at a time. */
    private final int mostOnTheWay;

    private final SendWindow window;
    private final BatchQueue queue;
    private Phase phase = Phase.FLOWING;
    private ProducerIds.@Nullable Identity identity;
    private boolean identityUsed;
    private long topicUid = -1;
    private int onTheWay;
    private final BatchMoves moves;
    /** The gathering batch waits to be told by the window. */
    private boolean waiting;
    /** It has been told. */
    private boolean ripe;
    /** Counts the times that everything unresolved was sent again. */
    private int round;

    /** There was no memory to send with. */
    private boolean cramped;

    PartitionSender(
            PartitionLink link,
            ProducerOptions options,
            Duration requestTimeout,
            ProducerIds ids,
            Completions completions,
            SendWindow window,
            ClientThreads threads,
            Relocation relocation) {
        this.link = link;
        this.window = window;
        this.options = options;
        this.mostOnTheWay = options.idempotent() ? options.maxInFlight() : 1;
        this.requestTimeout = requestTimeout;
        this.ids = ids;
        this.completions = completions;
        this.threads = threads;
        this.moves = new BatchMoves(link, relocation, threads, completions);
        this.queue = new BatchQueue(options);
        this.retries = new SendRetries(link);
        this.undecided = new UndecidedSends(link, options.deliveryTimeout(), requestTimeout, completions, threads);
    }

    /** Where batches go whose partition has no leader. */
    interface Relocation {
        /** A partition that could take them, or null. */
        @Nullable
        PartitionSender instead(PartitionSender of);
    }

    /**
     * Takes a message in. Its room in the buffer is given back when it is done with.
     *
     * @param bound to this partition; it may not be moved to another one
     * @return whether a batch left or was filled by it, or is big enough to
     */
    synchronized boolean append(MessageRecord message, int size, PendingSend send, boolean bound) {
        if (phase == Phase.CLOSED) {
            throw closed();
        }
        boolean filled = queue.append(message, size, send, bound);
        String messageGroup = message.messageGroup();
        if (messageGroup != null) {
            undecided.overtake(messageGroup);
        }
        pumpOrLater();
        return filled || !queue.isGathering() || queue.gatheredBytes() >= window.enough();
    }

    /** These gather behind one request in flight: each batch of them costs a second Raft entry for its commits. */
    boolean sendsHalfMessages() {
        return link.sendsHalfMessages();
    }

    synchronized boolean isIdle() {
        return queue.oldest() == null && !queue.isGathering();
    }

    synchronized boolean gathersUnbound() {
        return queue.gathersUnbound();
    }

    /** Whether a new message would queue behind a batch that has failed or has waited for long. */
    synchronized boolean isStalled() {
        Batch oldest = queue.unresolved().peek();
        return oldest != null
                && (retries.isFailing()
                        || options.deliveryTimeout()
                                        .minusNanos(oldest.nanosLeft(System.nanoTime()))
                                        .compareTo(STALLED_AFTER)
                                > 0);
    }

    private void pumpOrLater() {
        try {
            pump();
            cramped = false;
        } catch (OutOfMemoryError e) {
            later(e);
        }
    }

    /** What is in the queue is no longer its caller's to hear of: it is tried again soon. */
    private void later(OutOfMemoryError why) {
        if (!cramped) {
            LOG.warn("producer {}: out of memory while sending, {}; retrying", link, why.getMessage());
        }
        cramped = true;
    }

    /** The window tells that the gathering batch has waited long enough. */
    private synchronized void ripen() {
        waiting = false;
        ripe = queue.isGathering();
        pump();
    }

    /** Sends what may be sent now. */
    private void pump() {
        while (phase == Phase.FLOWING && onTheWay < mostOnTheWay) {
            if (!queue.hasReady() && isBigEnough()) {
                queue.finish();
                ripe = false;
            }
            if (!queue.hasReady()) {
                if (waiting || !queue.isGathering() || ripe) {
                    return;
                }
                // Also if nothing is on the way by now: the last answer may have come since it was found too small.
                waiting = true;
                window.tellLater(this::ripen);
                continue;
            }
            ProducerIds.Identity who = identity;
            if (who == null) {
                identify();
                return;
            }
            identityUsed = true;
            transmit(queue.take(who));
        }
    }

    private boolean isBigEnough() {
        long enough = window.enough();
        boolean leavesAsItIs = onTheWay < (sendsHalfMessages() ? 1 : EAGER) && (ripe || enough == 0);
        return queue.isGathering() && (leavesAsItIs || (enough > 0 && queue.gatheredBytes() >= enough));
    }

    private void transmit(Batch batch) {
        PartitionLink.Target target = link.target();
        if (target != null && topicUid != target.topicUid()) {
            if (topicUid == -1) {
                topicUid = target.topicUid();
            } else {
                target = null; // the topic was replaced: the verdict sees to it
            }
        }
        if (target == null) {
            RequestException why = link.whyNone();
            batch.failed(why);
            failed(null, why);
            return;
        }
        PartitionLink.Target to = target;
        onTheWay++;
        batch.onTheWay(true);
        long size = batch.reservedBytes();
        window.sent(size);
        CompletableFuture<Reply<ProduceResponse>> sent;
        try {
            sent = link.send(to, batch, batch.timeout(requestTimeout));
        } catch (OutOfMemoryError e) {
            sent = CompletableFuture.failedFuture(RequestException.connection("out of memory while sending", true, e));
        }
        Completion.then(
                sent,
                reply -> {
                    window.ended(size);
                    if (reply.header().getUndecidedSlotsCount() > 0) {
                        refused(
                                batch,
                                to,
                                UndecidedSends.refusal(),
                                reply.header().getUndecidedSlotsList());
                    } else {
                        answered(batch, to, reply.header());
                    }
                    tellOthers();
                },
                failure -> {
                    window.ended(size);
                    refused(
                            batch,
                            to,
                            link.weighed(failure),
                            UndecidedSends.isOldBrokersRefusal(failure) ? List.of() : null);
                    tellOthers();
                });
    }

    /**
     * What cannot even leave fails at once, under this lock. Others have locks of their own, and may be about to tell this one:
     * they are told by the next answer then, or by the window's own time.
     */
    private void tellOthers() {
        if (!Thread.holdsLock(this)) {
            window.tellWhoWaitedLongEnough();
        }
    }

    private synchronized void answered(Batch batch, PartitionLink.Target target, ProduceResponse answer) {
        onTheWay--;
        batch.onTheWay(false);
        if (!queue.unresolved().remove(batch)) {
            return; // closed meanwhile
        }
        completions.stored(batch, target.topicUid(), link, answer);
        if (phase == Phase.FLOWING) {
            retries.succeeded();
            pump();
        } else if (phase == Phase.SETTLING && onTheWay == 0) {
            recover();
        }
    }

    /** @param undecidedSlots see {@link Batch#undecided()} */
    private synchronized void refused(
            Batch batch,
            PartitionLink.Target target,
            RequestException failure,
            @Nullable List<Integer> undecidedSlots) {
        onTheWay--;
        batch.onTheWay(false);
        if (queue.unresolved().contains(batch)) {
            batch.failed(failure);
            batch.undecided(undecidedSlots);
            failed(target, failure);
        }
    }

    private void failed(PartitionLink.@Nullable Target target, RequestException failure) {
        retries.failed(target, failure);
        if (phase == Phase.FLOWING) {
            phase = Phase.SETTLING;
        }
        if (onTheWay == 0 && phase == Phase.SETTLING) {
            recover();
        }
    }

    // ------------------------------------------------------------ after a failure, nothing being on the way

    private void recover() {
        long now = System.nanoTime();
        if (UndecidedSends.blocks(queue.unresolved(), now) && !isTopicReplaced() && setAsideUndecided()) {
            resume();
            return;
        }
        Verdict verdict = Verdict.judge(queue.unresolved(), now, isTopicReplaced());
        verdict.failed().forEach(batch -> giveUp(batch, now));
        giveUpExpired(now);
        if (verdict.lossSeen()) {
            LOG.warn(
                    "producer {}: data loss: an acknowledged batch is missing from the partition; continuing"
                            + " after it",
                    link);
        }
        if (verdict.newIdentity()) {
            forgetIdentity();
        }
        moveAway(now);
        Batch head = queue.unresolved().peek();
        RequestException why = head == null ? null : head.lastFailure();
        if (identity == null || why == null) {
            resume();
            return;
        }
        rest(retries.pause(why));
    }

    private boolean setAsideUndecided() {
        try {
            undecided.takeFrom(queue);
        } catch (OutOfMemoryError e) {
            later(e);
            return false;
        }
        forgetIdentity();
        return true;
    }

    private boolean isTopicReplaced() {
        PartitionLink.Target target = link.target();
        return topicUid != -1 && target != null && target.topicUid() != topicUid;
    }

    private void giveUp(Batch batch, long nowNanos) {
        completions.givenUp(batch, link, options.deliveryTimeout(), nowNanos);
    }

    /**
     * Looks after what waits, now and then: tells those whose time is over, though answers of others are awaited. What was sent keeps
     * its place among the unresolved until these are there.
     */
    synchronized void lookAfterWaiting() {
        long now = System.nanoTime();
        try {
            giveUpExpired(now);
            undecided.giveUpExpired(now);
            for (Batch batch : queue.unresolved()) {
                if (batch.isExpired(now) && !batch.isOnTheWay()) {
                    giveUp(batch, now);
                }
            }
            pumpOrLater();
        } catch (OutOfMemoryError e) {
            later(e);
        }
    }

    /** What waits behind a partition that does not answer grows old too. */
    private void giveUpExpired(long nowNanos) {
        RequestException throttled = retries.throttled();
        for (Batch batch : queue.takeExpired(nowNanos)) {
            if (throttled != null) {
                batch.heldUpBy(throttled);
            }
            giveUp(batch, nowNanos);
        }
    }

    private void forgetIdentity() {
        identity = null;
        topicUid = -1;
        queue.beginAnew();
    }

    private void moveAway(long nowNanos) {
        if (moves.moveAway(this, queue, options.retryOtherPartition() && retries.isLongLeaderless(nowNanos))) {
            forgetIdentity();
        }
    }

    /** Takes over batches of another partition, of which it is proven that they were not stored. */
    synchronized void adopt(List<Batch> batches) {
        queue.ready().addAll(batches);
        if (phase == Phase.CLOSED) {
            abort(closed());
        } else {
            pump();
        }
    }

    private void rest(Duration pause) {
        Batch oldest = queue.oldest();
        long nearest = oldest == null ? pause.toNanos() : Math.max(0, oldest.nanosLeft(System.nanoTime()));
        Duration until = pause.toNanos() > nearest ? Duration.ofNanos(nearest) : pause;
        if (until.isZero()) {
            resume();
            return;
        }
        phase = Phase.RESTING;
        if (threads.after(until, this::wake) == null) {
            abort(closed());
        }
    }

    private synchronized void wake() {
        if (phase == Phase.RESTING) {
            resume();
        }
    }

    /** Sends what is unresolved again, in order, then whatever else there is. */
    private void resume() {
        long now = System.nanoTime();
        if (queue.unresolved().stream().anyMatch(batch -> batch.isExpired(now))) {
            phase = Phase.SETTLING;
            recover();
            return;
        }
        giveUpExpired(now);
        if (link.isBeyondTopic()) {
            moveAway(now);
        }
        phase = Phase.FLOWING;
        int mine = ++round;
        for (Batch batch : List.copyOf(queue.unresolved())) {
            // A batch that cannot even be handed over ends this round, and may have begun the next one.
            if (phase != Phase.FLOWING || round != mine) {
                return;
            }
            transmit(batch);
        }
        pump();
    }

    // ------------------------------------------------------------ identity

    private void identify() {
        phase = Phase.IDENTIFYING;
        Completion.then(identityUsed ? ids.fresh() : ids.shared(), this::identified, this::unidentified);
    }

    private synchronized void identified(ProducerIds.Identity who) {
        if (phase != Phase.IDENTIFYING) {
            return;
        }
        identity = who;
        phase = Phase.FLOWING;
        pump();
    }

    private synchronized void unidentified(RequestException failure) {
        if (phase != Phase.IDENTIFYING) {
            return;
        }
        queue.ready().forEach(batch -> batch.heldUpBy(failure));
        if (failure.retry() == Retry.NEVER) {
            while (queue.hasReady()) {
                completions.failed(queue.ready().remove(), failure.toPublic(false, "no producer id: "));
            }
        }
        giveUpExpired(System.nanoTime());
        rest(retries.pause(failure));
    }

    // ------------------------------------------------------------ ends

    /** Completes when everything appended so far has been stored or has failed. */
    synchronized CompletableFuture<?> drained() {
        return CompletableFuture.allOf(queue.drained(), undecided.drained(), moves.drained());
    }

    /** Fails everything that is left. */
    synchronized void close() {
        abort(closed());
    }

    private void abort(RaftMqException why) {
        phase = Phase.CLOSED;
        undecided.close();
        queue.finish();
        while (!queue.unresolved().isEmpty()) {
            completions.failed(
                    queue.unresolved().remove(),
                    new RaftMqException(why.code(), false, true, "closed before " + link + " responded"));
        }
        while (queue.hasReady()) {
            completions.failed(queue.ready().remove(), why);
        }
    }

    static RaftMqException closed() {
        return new RaftMqException(FailureCode.CLOSED, false, false, "the producer is closed");
    }
}
