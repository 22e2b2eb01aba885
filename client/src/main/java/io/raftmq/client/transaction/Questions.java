package io.raftmq.client.transaction;

import io.netty.util.Timeout;
import io.raftmq.client.MessageId;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TransactionCheck;
import io.raftmq.client.TransactionChecker;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.wire.proto.TransactionEnd;
import io.raftmq.client.wire.proto.TransactionEnded;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts questions to the checker, on threads of its own, and sends its answers. Thread-safe. */
final class Questions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Questions.class);
    private static final long CLOSE_WAIT_SECONDS = 10;

    private final TransactionChecker checker;
    private final RunningTransactions running;
    private final EndCalls calls;
    private final TransactionCounters counters;
    private final ClientThreads timer;
    private final Duration patience;
    private final ThreadPoolExecutor threads;
    /** With the checker at the moment. */
    private final Set<MessageId> checking = ConcurrentHashMap.newKeySet();

    /** @param patience with a checker, before the partition's other questions go on without its answer */
    Questions(
            int threadCount,
            ThreadFactory factory,
            TransactionChecker checker,
            RunningTransactions running,
            EndCalls calls,
            TransactionCounters counters,
            ClientThreads timer,
            Duration patience) {
        this.checker = checker;
        this.running = running;
        this.calls = calls;
        this.counters = counters;
        this.timer = timer;
        this.patience = patience;
        // Its queue holds what the partitions' watches have taken over, and that is bounded for each of them.
        this.threads = new ThreadPoolExecutor(
                threadCount, threadCount, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        this.threads.allowCoreThreadTimeOut(true);
    }

    /** Has the question answered. Completes, whatever became of it, once the answer was sent or the checker seems to hang. */
    CompletableFuture<?> ask(TopicPartition partition, TransactionCheck question) {
        CompletableFuture<Void> hung = new CompletableFuture<>();
        try {
            CompletableFuture<?> sent = CompletableFuture.supplyAsync(() -> answer(question, hung), threads)
                    .thenCompose(decision -> send(partition, question, decision));
            return CompletableFuture.anyOf(sent, hung);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(null); // closed: another producer will be asked
        } catch (OutOfMemoryError e) {
            LOG.warn(
                    "transaction {}: no thread available for the checker; the check is repeated later: {}",
                    question.id(),
                    e.toString());
            return CompletableFuture.completedFuture(null);
        }
    }

    private TransactionDecision answer(TransactionCheck question, CompletableFuture<Void> hung) {
        MessageId id = question.id();
        counters.asked.increment();
        // A transaction whose checker hangs is asked about again, and must not take one thread after the other.
        if (running.contains(id) || !checking.add(id)) {
            return TransactionDecision.UNKNOWN;
        }
        Timeout overdue = timer.after(patience, () -> {
            LOG.warn("transaction {}: the checker has not returned after {}; other checks continue", id, patience);
            hung.complete(null);
        });
        try {
            TransactionDecision decision = checker.check(question);
            return decision == null ? TransactionDecision.UNKNOWN : decision;
        } catch (Throwable e) { // an Error says no more about the transaction than an Exception
            LOG.warn("transaction {}: the checker failed; the check is repeated later", id, e);
            return TransactionDecision.UNKNOWN;
        } finally {
            checking.remove(id);
            if (overdue != null) {
                overdue.cancel();
            }
        }
    }

    private CompletableFuture<TransactionEnded> send(
            TopicPartition partition, TransactionCheck question, TransactionDecision decision) {
        TransactionEnd end = TransactionEnd.newBuilder()
                .setId(question.id().offset())
                .setDecision(Endings.wire(decision))
                .setCheck(question.attempt())
                .build();
        return calls.end(partition, question.id().topicUid(), end).whenComplete((ended, failure) -> {
            if (ended != null && ended.getError() == 0) {
                counters.decided(decision);
                if (decision == TransactionDecision.UNKNOWN) {
                    counters.unknown.increment();
                }
            } else {
                counters.refused.increment();
            }
        });
    }

    /** Waits for running checks, for a while. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("transaction checkers are still running {} s after close", CLOSE_WAIT_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
