package io.raftmq.client.consumer;

import io.raftmq.client.FailureCode;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.proto.AckRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acks of one partition's messages whose successors wait for them. One request is on the way at a time, at once if none
 * is, and those that come meanwhile share the next. It is tried again as long as the lease holds: whoever gave up would
 * leave the lane blocked until the lease is over.
 *
 * <p>The ack of a quick listener call lingers briefly for the messages that were started with it. All lanes then advance with each
 * commit, and not with every other one.
 *
 * <p>The acks of an {@link AckWindow} apply as a prefix: they are sent in order, and none is sent after one has failed. Thread-safe.
 */
final class LaneAcks {
    private static final Logger LOG = LoggerFactory.getLogger(LaneAcks.class);
    private static final Duration TRY_AGAIN_AFTER = Duration.ofMillis(100);

    private record Waiting(HeldMessage message, LeasedOffset lease, CompletableFuture<Boolean> acked) {
        void breakWindow() {
            AckWindow window = message.window();
            if (window != null) {
                window.markBroken();
            }
        }
    }

    private final TopicPartition partition;
    private final Function<List<AckRun>, CompletableFuture<List<Integer>>> request;
    private final Duration linger;
    private final ClientThreads threads;
    private final PushCounters counters;
    private final List<Waiting> waiting = new ArrayList<>();
    /** Sent and not settled; empty if no request is on the way. */
    private List<Waiting> underWay = List.of();
    /** Handed to the listener since the last request was sent, and without an outcome yet; see {@link #source}. */
    private final Set<Object> expected = new HashSet<>();
    /** Actions that wait for earlier acks. */
    private final Set<CompletableFuture<?>> deferred = ConcurrentHashMap.newKeySet();
    /** What waits goes with the next request, whatever is still expected. */
    private boolean due;

    private @Nullable Future<?> lingering;

    /** @param request sends acks, and completes with one result for each run */
    LaneAcks(
            TopicPartition partition,
            Function<List<AckRun>, CompletableFuture<List<Integer>>> request,
            Duration linger,
            ClientThreads threads,
            PushCounters counters) {
        this.partition = partition;
        this.request = request;
        this.linger = linger;
        this.threads = threads;
        this.counters = counters;
    }

    /** The message is about to be handed to the listener. */
    synchronized void expect(HeldMessage message) {
        expected.add(source(message));
    }

    /** What an ack is expected from. A window stays expected from one of its messages to the next. */
    private static Object source(HeldMessage message) {
        AckWindow window = message.window();
        return window == null ? message : window;
    }

    /** No ack will come for the message. */
    void forget(HeldMessage message) {
        synchronized (this) {
            expected.remove(source(message));
        }
        send();
    }

    /**
     * Completes with true once the lane's next message may start: when this ack is committed, or earlier in a window. Completes with
     * false if the lane is, or may be, somebody else's.
     *
     * @param callNanos how long its listener ran
     */
    CompletableFuture<Boolean> ack(HeldMessage message, LeasedOffset lease, long callNanos) {
        CompletableFuture<Boolean> acked = new CompletableFuture<>();
        AckWindow window = message.window();
        CompletableFuture<Boolean> turn = window == null ? acked : window.advance(acked);
        synchronized (this) {
            waiting.add(new Waiting(message, lease, acked));
            if (!turn.isDone()) {
                expected.remove(source(message));
            }
            due |= callNanos > linger.toNanos();
        }
        send();
        return turn;
    }

    /** Tells {@code action}, now or later, whether all acks before the message in its lane are committed. */
    void afterEarlierAcks(HeldMessage message, Consumer<Boolean> action) {
        AckWindow window = message.window();
        if (window == null) {
            action.accept(true);
            return;
        }
        forget(message);
        CompletableFuture<?> done = window.latestAck().thenAccept(acked -> action.accept(!window.isBroken()));
        deferred.add(done);
        var unused = done.whenComplete((nothing, thrown) -> deferred.remove(done));
    }

    /** Completes when everything acked so far is answered or given up, and the actions that waited for it have run. */
    synchronized CompletableFuture<?> drained() {
        List<CompletableFuture<?>> all = new ArrayList<>(deferred);
        Stream.concat(underWay.stream(), waiting.stream()).forEach(one -> all.add(one.acked()));
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
    }

    private void send() {
        List<Waiting> next;
        synchronized (this) {
            if (!underWay.isEmpty() || waiting.isEmpty() || lingers()) {
                return;
            }
            if (lingering != null) {
                lingering.cancel(false);
                lingering = null;
            }
            expected.clear();
            // More might be split into several requests, of which a later one could be applied alone.
            List<Waiting> first = waiting.subList(0, Math.min(waiting.size(), LeaseCalls.MAX_RUNS));
            next = List.copyOf(first);
            first.clear();
            underWay = next;
            due = !waiting.isEmpty();
        }
        List<Waiting> sent = new ArrayList<>(next.size());
        for (Waiting one : next) {
            if (one.message().isWindowBroken()) {
                settle(one, false);
            } else {
                sent.add(one);
            }
        }
        if (sent.isEmpty()) {
            endRequest();
            return;
        }
        List<AckRun> runs = LeasedOffset.runs(sent.stream().map(Waiting::lease).toList());
        Completion.then(
                request.apply(runs), results -> answered(sent, runs, results), failure -> failed(sent, failure));
    }

    /** Uses the event loop's scheduler, because the client's timer is too coarse. */
    private boolean lingers() {
        if (due || expected.isEmpty()) {
            return false;
        }
        try {
            if (lingering == null) {
                lingering = threads.eventLoop().schedule(this::endLinger, linger.toNanos(), TimeUnit.NANOSECONDS);
            }
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }

    private void endLinger() {
        synchronized (this) {
            due = !waiting.isEmpty();
        }
        send();
    }

    private void answered(List<Waiting> sent, List<AckRun> runs, List<Integer> results) {
        List<AckRun> refused = new ArrayList<>();
        for (int i = 0; i < runs.size(); i++) {
            if (i >= results.size() || results.get(i) != 0) {
                refused.add(runs.get(i));
            }
        }
        for (Waiting one : sent) {
            settle(one, !contains(refused, one.lease()));
        }
        endRequest(); // not before: the successors that were just started are expected in the next request
    }

    private void settle(Waiting one, boolean acked) {
        if (!acked) {
            one.breakWindow();
        }
        (acked ? counters.acked : counters.lateAcks).increment();
        one.acked().complete(acked);
    }

    private static boolean contains(List<AckRun> runs, LeasedOffset lease) {
        for (AckRun run : runs) {
            if (run.getFirstOffset() <= lease.offset()
                    && lease.offset() < run.getFirstOffset() + run.getCount()
                    && run.getLeaseId() == lease.leaseId()) {
                return true;
            }
        }
        return false;
    }

    private void failed(List<Waiting> sent, RequestException failure) {
        LOG.warn("{}: acks of {} FIFO messages failed: {}", partition, sent.size(), failure.summary());
        long now = System.nanoTime();
        List<Waiting> lost = new ArrayList<>();
        List<Waiting> again = new ArrayList<>();
        for (Waiting one : sent) {
            (isOver(failure) || one.message().isLost(now) ? lost : again).add(one);
        }
        lost.forEach(Waiting::breakWindow); // before the next request is built
        if (!again.isEmpty() && threads.after(TRY_AGAIN_AFTER, () -> sendAgain(again)) == null) {
            lost.addAll(again); // the client was closed, so it never runs
            again.forEach(Waiting::breakWindow);
            again.clear();
        }
        if (again.isEmpty()) {
            endRequest();
        }
        lost.forEach(one -> one.acked().complete(false));
    }

    private static boolean isOver(RequestException failure) {
        return failure.code() == FailureCode.CLOSED || failure.code() == FailureCode.LEASE_EXPIRED;
    }

    private void sendAgain(List<Waiting> again) {
        synchronized (this) {
            waiting.addAll(0, again);
            due = true;
        }
        endRequest();
    }

    private void endRequest() {
        synchronized (this) {
            underWay = List.of();
        }
        send();
    }
}
