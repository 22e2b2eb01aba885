package io.raftmq.broker.replica.tier;

import io.raftmq.broker.partition.decide.TierDecider;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Outcome;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Passes the calls to the event loop of a replica that leads in a term, and waits for them. */
record Leadership(PartitionRuntime replica, long term) implements ArchiveLeader {
    private static final long POLL_MS = 100;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The partitions that are led here and may have objects in the store. */
    static List<Leadership> ofTiered(Partitions partitions, MetadataImage image) {
        return partitions.all().stream()
                .filter(replica -> image.topic(replica.id().topicUid())
                        .filter(topic -> (topic.wasTiered()
                                        || replica.status().tierSizes().archivedTo() > 0)
                                && !topic.isRestoring(replica.id().partition()))
                        .isPresent())
                .map(replica -> new Leadership(replica, replica.status().servingTerm()))
                .filter(leadership -> leadership.term() > 0)
                .toList();
    }

    @Override
    public GroupId id() {
        return replica.id();
    }

    @Override
    public long appliedIndex() {
        return replica.status().appliedIndex();
    }

    @Override
    public boolean isHeld() {
        return replica.status().isArchiveHeld();
    }

    @Override
    public <T> T read(BiFunction<Archive, Long, T> query) throws Unavailable, InterruptedException {
        return await(onLoop(leader ->
                CompletableFuture.completedFuture(query.apply(leader.machine().archive(), leader.nowMs()))));
    }

    @Override
    public boolean commit(BiFunction<TierDecider, Long, Decision<Boolean>> decide)
            throws Unavailable, InterruptedException {
        return await(onLoop(leader -> applied(decide.apply(leader.leader().tier(), leader.nowMs()))));
    }

    @Override
    public void readBarrier() throws Unavailable, InterruptedException {
        await(Objects.requireNonNull(replica.group())
                .readBarrier()
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(new Unavailable("no quorum confirmed the leader", failure))));
    }

    @Override
    public void requireLeading() throws Unavailable {
        if (replica.status().servingTerm() != term) {
            throw new Unavailable("this node no longer leads it", null);
        }
    }

    private static CompletableFuture<Boolean> applied(Decision<Boolean> decision) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        if (decision instanceof Decision.Done<Boolean> done) {
            result.complete(done.answer());
        } else if (decision instanceof Decision.Refused<Boolean> refused) {
            result.completeExceptionally(new Unavailable(refused.message(), null));
        } else if (decision instanceof Decision.Await<Boolean> proposed) {
            proposed.entry().whenSettled(outcome -> {
                if (outcome == Outcome.APPLIED) {
                    result.complete(proposed.answer());
                } else {
                    result.completeExceptionally(new Unavailable("a proposal was not committed", null));
                }
            });
        }
        return result;
    }

    private <T> CompletableFuture<T> onLoop(Function<LeaderContext, CompletableFuture<T>> work) {
        CompletableFuture<LeaderContext> leader = new CompletableFuture<>();
        CompletableFuture<T> result = leader.thenCompose(work); // chained first, so that it runs on the loop
        replica.whileLeading(leader::complete);
        return result;
    }

    /** Polls, because a replica that has stopped leading drops the work without a response. */
    private <T> T await(CompletableFuture<T> result) throws Unavailable, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                T value = result.get(POLL_MS, TimeUnit.MILLISECONDS);
                requireLeading();
                return value;
            } catch (TimeoutException e) {
                requireLeading();
                if (System.nanoTime() - start > TIMEOUT_NANOS) {
                    throw new Unavailable("its leader did not respond", e);
                }
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Unavailable unavailable) {
                    throw unavailable;
                }
                throw new IllegalStateException("cannot use the chunk table of " + id(), e);
            }
        }
    }
}
