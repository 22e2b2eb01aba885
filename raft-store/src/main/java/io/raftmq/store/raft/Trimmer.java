package io.raftmq.store.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import io.raftmq.store.GroupId;
import io.raftmq.store.state.RocksGroupState;
import io.raftmq.store.state.StateStore;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets go of a group's old entries by two lagged snapshots: JRaft truncates its log to the snapshot before the one it
 * saves, so a single one would give the space back a trim late. A replica lets go only of what its flushed state holds;
 * until then the wish stands and is tried again.
 */
final class Trimmer {
    private static final Logger LOG = LoggerFactory.getLogger(Trimmer.class);
    private static final long SAVE_TIMEOUT_SECONDS = 60;
    private static final long MOST_OFFERED_NANOS = TimeUnit.MINUTES.toNanos(15);
    /** Who takes nothing for so long, as one whose disk is full, is given the state later. */
    private static final long MOST_STANDING_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final GroupId group;
    private final Node node;
    private final StateStore store;
    private final RocksGroupState state;
    private final GroupSnapshots snapshots;
    private final Executor pool;
    private final Supplier<OptionalLong> neededFrom;
    private final AtomicLong wanted = new AtomicLong();
    /** Since when a follower has been given the state; 0: none is. */
    private volatile long offeredSinceNanos;
    /** What {@link #neededFrom} said last, and since when. */
    private volatile long lastNeeded;

    private volatile long neededSinceNanos;

    private final AtomicBoolean running = new AtomicBoolean();

    /** @param neededFrom the lowest entry that a follower still lacks, if this replica leads */
    Trimmer(
            GroupId group,
            Node node,
            StateStore store,
            GroupSnapshots snapshots,
            Executor pool,
            Supplier<OptionalLong> neededFrom) {
        this.neededFrom = neededFrom;
        this.group = group;
        this.node = node;
        this.store = store;
        this.state = store.group(group);
        this.snapshots = snapshots;
        this.pool = pool;
    }

    /** Lets go of everything below {@code firstKept}, as soon as the state allows: the next {@link #proceed} begins with it. */
    void trim(long firstKept) {
        wanted.accumulateAndGet(firstKept, Math::max);
    }

    /** Does what is wanted and possible now. Cheap when there is nothing to do. May wait for who is sending entries. */
    void proceed() {
        if (canTrimTo(wanted.get() - 1) && running.compareAndSet(false, true)) {
            pool.execute(this::run);
        }
    }

    private boolean canTrimTo(long target) {
        return target > snapshots.mark().index()
                && target <= state.appliedIndex()
                && node.getNodeState().isActive()
                && target <= node.getLastAppliedLogIndex()
                && !isHeld(target);
    }

    /**
     * Who is being filled must find the entries behind the state that he was given, or he is given it again, and again. Not for ever:
     * the disk is not his alone.
     */
    private boolean isHeld(long target) {
        long now = System.nanoTime();
        if (snapshots.isOffered()) {
            if (offeredSinceNanos == 0) {
                offeredSinceNanos = now;
            }
            return now - offeredSinceNanos < MOST_OFFERED_NANOS;
        }
        offeredSinceNanos = 0;
        OptionalLong needed = neededFrom.get();
        if (needed.isEmpty() || needed.getAsLong() > target) {
            return false;
        }
        if (needed.getAsLong() != lastNeeded) {
            lastNeeded = needed.getAsLong();
            neededSinceNanos = now;
        }
        return now - neededSinceNanos < MOST_STANDING_NANOS;
    }

    private void run() {
        try {
            long target = wanted.get() - 1;
            if (canTrimTo(target)) {
                trimTo(target);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | IllegalStateException e) {
            LOG.warn("{}: trimming to {} failed, it will be tried again", group, wanted.get(), e);
        } finally {
            running.set(false);
        }
    }

    private void trimTo(long target) throws InterruptedException, ExecutionException, TimeoutException {
        if (state.flushedAppliedIndex() < target) {
            store.flushIfRoom();
        }
        if (state.flushedAppliedIndex() < target) {
            return;
        }
        // In this order: who is offered the state from now on begins behind the target, and who was before is seen.
        snapshots.announce(target);
        if (isHeld(target)) {
            return;
        }
        if (target - 1 > snapshots.mark().index()) {
            save(target - 1, false);
        }
        save(target, true);
    }

    private void save(long index, boolean flush) throws InterruptedException, ExecutionException, TimeoutException {
        snapshots.plan(index, flush);
        CompletableFuture<Void> saved = new CompletableFuture<>();
        node.snapshot(status -> complete(saved, status));
        saved.get(SAVE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static void complete(CompletableFuture<Void> saved, Status status) {
        if (status.isOk()) {
            saved.complete(null);
        } else {
            saved.completeExceptionally(new IllegalStateException(status.getErrorMsg()));
        }
    }
}
