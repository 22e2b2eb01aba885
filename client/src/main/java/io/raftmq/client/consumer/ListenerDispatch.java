package io.raftmq.client.consumer;

import io.raftmq.client.BatchMessageListener;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.claim.ClaimPipeline;
import io.raftmq.client.claim.ClaimWatch;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ChangeInvisibleResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the listener for a partition's leased messages, on the listener's threads. A suspect message runs alone. */
final class ListenerDispatch {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerDispatch.class);
    private static final Duration AFTER_FAILURE = Duration.ofMillis(500);
    /** How long other listener calls wait for the broker before and after one that runs alone. */
    private static final Duration ALONE_PATIENCE = Duration.ofSeconds(5);

    private final TopicPartition partition;
    private final PushTerms terms;
    private final LeaseCalls calls;
    private final HeldMessages held;
    private final BatchMessageListener listener;
    private final Executor listeners;
    private final Prefetch prefetch;
    private final Isolation isolation;
    private final ClientThreads threads;

    ListenerDispatch(
            TopicPartition partition,
            PushTerms terms,
            LeaseCalls calls,
            HeldMessages held,
            BatchMessageListener listener,
            Executor listeners,
            Prefetch prefetch,
            Isolation isolation,
            ClientThreads threads) {
        this.partition = partition;
        this.terms = terms;
        this.calls = calls;
        this.held = held;
        this.listener = listener;
        this.listeners = listeners;
        this.prefetch = prefetch;
        this.isolation = isolation;
        this.threads = threads;
    }

    void hand(List<HeldMessage> batch) {
        batch.forEach(HeldMessage::handedOver);
        prefetch.add();
        try {
            listeners.execute(() -> consume(batch));
        } catch (RejectedExecutionException e) {
            prefetch.remove();
            batch.forEach(held::handBack); // closing
        } catch (OutOfMemoryError e) {
            prefetch.remove();
            LOG.warn(
                    "group {}: {}: no thread available for the listener, retrying: {}",
                    terms.options().group(),
                    partition,
                    e.toString());
            threads.after(AFTER_FAILURE, () -> hand(batch));
        }
    }

    private void consume(List<HeldMessage> batch) {
        HeldMessage first = batch.get(0);
        boolean alone = first.isSuspect() && !first.isSettled();
        int permits = isolation.enter(alone);
        long callNanos = -1;
        try {
            batch.forEach(held::dequeued);
            List<HeldMessage> mine = held.begin(batch);
            if (!mine.isEmpty() && (!alone || announceAlone(first))) {
                long startNanos = System.nanoTime();
                listen(mine);
                callNanos = System.nanoTime() - startNanos;
            }
        } finally {
            if (alone) {
                var unused = awaitBroker(held.flushOutcomes()); // or it is blamed if the next message kills the process
            }
            isolation.leave(permits);
            if (callNanos < 0) {
                prefetch.remove();
            } else {
                prefetch.finished(callNanos);
            }
        }
    }

    /** Tells the broker that a suspect is begun; false if its lease turns out to be lost. */
    private boolean announceAlone(HeldMessage suspect) {
        LOG.warn(
                "group {}: {}: {} is processed in isolation because consumers holding it repeatedly"
                        + " stopped responding",
                terms.options().group(),
                partition,
                suspect.message().id());
        Duration life = terms.leaseOf(suspect.message());
        ChangeInvisibleResponse answer =
                awaitBroker(calls.beginAlone(partition, new LeasedOffset(suspect.place(), suspect.leaseId()), life));
        boolean lost = answer != null && answer.getResultsList().contains(ErrorCode.LEASE_EXPIRED.id());
        if (lost) {
            held.drop(suspect);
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
        ClaimPipeline.Ticket ticket = mine.get(0).ticket();
        ClaimWatch claims = new ClaimWatch();
        mine.forEach(message -> message.watchedBy(claims));
        ListenerCall.run(
                terms.options().group(),
                ticket == null ? listener : one -> Listening.resultOfOne(ticket.process(one.get(0))),
                mine.stream().map(HeldMessage::message).toList(),
                claims,
                (failure, index) -> held.returned(mine.get(index), failure));
    }
}
