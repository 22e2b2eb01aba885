package io.raftmq.store.raft;

import io.raftmq.store.GroupId;
import io.raftmq.store.NotLeaderException;
import io.raftmq.store.RaftGroup;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells when everything committed before a call has been delivered: the read index says up to where, the delivery when. */
final class ReadBarriers {
    private static final long PATIENCE_MILLIS = 2_000;

    private final GroupId id;
    private final Supplier<CompletableFuture<Long>> readIndex;
    private final LongSupplier appliedIndex;
    private final Leadership leadership;
    private final Delivery delivery;
    private final Executor pool;
    private final LongSupplier slackMillis;
    /** Barriers whose read index is not applied yet. Each leaves when it times out. */
    private final Set<Barrier> waiting = ConcurrentHashMap.newKeySet();

    /** The read index of the barriers that have arrived since the last one was requested. Guarded by {@code this}. */
    private @Nullable CompletableFuture<Long> next;
    /** Whether a task on the pool requests read indexes. Guarded by {@code this}. */
    private boolean requesting;

    /**
     * @param readIndex may block
     * @param appliedIndex the last index that Raft has passed to the delivery
     */
    ReadBarriers(
            GroupId id,
            Supplier<CompletableFuture<Long>> readIndex,
            LongSupplier appliedIndex,
            Leadership leadership,
            Delivery delivery,
            Executor pool,
            LongSupplier slackMillis) {
        this.id = id;
        this.readIndex = readIndex;
        this.appliedIndex = appliedIndex;
        this.leadership = leadership;
        this.delivery = delivery;
        this.pool = pool;
        this.slackMillis = slackMillis;
    }

    /** See {@link RaftGroup#readBarrier}. */
    CompletableFuture<Void> asLeader() {
        if (!leadership.leads()) {
            return CompletableFuture.failedFuture(new NotLeaderException(id + ": this replica does not lead"));
        }
        long term = leadership.term();
        return behindCommitted(() -> leadership.leadsIn(term));
    }

    /** See {@link RaftGroup#catchUp}. */
    CompletableFuture<Void> asAny() {
        return behindCommitted(() -> true);
    }

    /** The applied index has advanced. */
    void applied() {
        if (!waiting.isEmpty()) {
            waiting.forEach(Barrier::releaseIfApplied);
        }
    }

    /** Completes behind everything committed before the call, if {@code still} holds then. */
    private CompletableFuture<Void> behindCommitted(BooleanSupplier still) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        var unused = nextReadIndex().whenComplete((index, failure) -> {
            if (failure == null) {
                new Barrier(index, done, still).await();
            } else {
                done.completeExceptionally(failure);
            }
        });
        long patience = PATIENCE_MILLIS + slackMillis.getAsLong();
        return done.orTimeout(patience, TimeUnit.MILLISECONDS).handle((nothing, failure) -> {
            if (failure instanceof TimeoutException) {
                throw new NotLeaderException(id + ": no quorum responded within " + patience + " ms");
            } else if (failure != null) {
                throw new CompletionException(failure);
            }
            return nothing;
        });
    }

    /** Barriers that arrive together share a read index, which is requested after the last of them. */
    private synchronized CompletableFuture<Long> nextReadIndex() {
        if (!requesting) {
            try {
                pool.execute(this::requestAll);
            } catch (RejectedExecutionException closing) {
                return CompletableFuture.failedFuture(new NotLeaderException(id + ": the node is stopping"));
            }
            requesting = true;
        }
        if (next == null) {
            next = new CompletableFuture<>();
        }
        return next;
    }

    private void requestAll() {
        for (CompletableFuture<Long> shared = take(); shared != null; shared = take()) {
            request(shared);
        }
    }

    private synchronized @Nullable CompletableFuture<Long> take() {
        CompletableFuture<Long> taken = next;
        next = null;
        requesting = taken != null;
        return taken;
    }

    private void request(CompletableFuture<Long> shared) {
        try {
            var unused = readIndex.get().whenComplete((index, failure) -> {
                if (failure == null) {
                    shared.complete(index);
                } else {
                    shared.completeExceptionally(failure);
                }
            });
        } catch (RuntimeException e) {
            shared.completeExceptionally(new NotLeaderException(id + ": " + e.getMessage()));
        }
    }

    /** Completes a read barrier behind the delivery of the entry at its index. */
    private final class Barrier implements Delivery.Call {
        private final long index;
        private final CompletableFuture<Void> done;
        private final BooleanSupplier still;

        Barrier(long index, CompletableFuture<Void> done, BooleanSupplier still) {
            this.index = index;
            this.done = done;
            this.still = still;
        }

        void await() {
            waiting.add(this);
            var unused = done.whenComplete((nothing, failure) -> waiting.remove(this));
            releaseIfApplied();
        }

        void releaseIfApplied() {
            if (index <= appliedIndex.getAsLong() && waiting.remove(this)) {
                delivery.post(this);
            }
        }

        @Override
        public void make() {
            if (still.getAsBoolean()) {
                done.complete(null);
            } else {
                dropped();
            }
        }

        @Override
        public void dropped() {
            done.completeExceptionally(new NotLeaderException(id + ": leadership was lost during the read"));
        }
    }
}
