package io.raftmq.store.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import io.raftmq.store.GroupId;
import io.raftmq.store.state.RocksGroupState;
import io.raftmq.store.state.StateStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets go of a group's old entries by two lagged snapshots: JRaft truncates its log to the snapshot before the one it
 * saves, so a single one would give the space back a trim late. {@link TrimRounds} drives it: {@link #prepare} writes the
 * mark, one flush makes the marks of all groups durable, and only then {@link #cut} tells JRaft. A trim that cannot be
 * done yet stays wanted and is tried again.
 */
final class Trimmer {
    private static final Logger LOG = LoggerFactory.getLogger(Trimmer.class);
    private static final long SAVE_TIMEOUT_SECONDS = 60;

    private final GroupId group;
    private final Node node;
    private final RocksGroupState state;
    private final GroupSnapshots snapshots;
    private final Executor pool;
    private final FollowerHolds followers;
    private final AtomicLong wanted = new AtomicLong();
    private final TrimHolds holds = new TrimHolds(System::nanoTime);

    /** Whether JRaft is being told of a trim. */
    private volatile boolean cutting;

    Trimmer(
            GroupId group,
            Node node,
            StateStore store,
            GroupSnapshots snapshots,
            Executor pool,
            FollowerHolds followers) {
        this.followers = followers;
        this.group = group;
        this.node = node;
        this.state = store.group(group);
        this.snapshots = snapshots;
        this.pool = pool;
    }

    /** Lets go of everything below {@code firstKept}, as soon as the state allows: the next round begins with it. */
    void trim(long firstKept) {
        wanted.accumulateAndGet(firstKept, Math::max);
    }

    TrimHolds holds() {
        return holds;
    }

    boolean isWanted() {
        return cutting || wanted.get() - 1 > snapshots.mark().index();
    }

    /** Whether a trim is wanted and possible now. Cheap when none is wanted. May wait for a replicator's lock. */
    boolean isDue() {
        return !cutting && canTrimTo(holds.firstKept(wanted.get()) - 1);
    }

    /**
     * Writes the mark of the trim that is due, without flushing it.
     *
     * @return the last index to drop, to be passed to {@link #cut} after a flush; 0 if there is nothing to do now
     */
    long prepare() {
        long target = holds.firstKept(wanted.get()) - 1;
        try {
            // The disk holds a prefix of the writes: a mark written after the state is never there without it.
            if (!canTrimTo(target) || state.writtenAppliedIndex() < target) {
                return 0;
            }
            // In this order: who is offered the state from now on begins behind the target, and who was before is seen.
            snapshots.announce(target);
            return !followers.holds(target) && snapshots.writeMark(target) ? target : 0;
        } catch (IllegalStateException e) {
            failed(target, e);
            return 0;
        }
    }

    /** Has JRaft drop the log up to {@code target}, whose mark is durable. Does not wait for it. */
    void cut(long target) {
        cutting = true;
        CompletableFuture<Void> before =
                target - 1 > snapshots.mark().index() ? save(target - 1) : CompletableFuture.completedFuture(null);
        var unused = before.thenComposeAsync(saved -> save(target), pool).whenComplete((saved, failure) -> {
            cutting = false;
            if (failure != null) {
                failed(target, failure);
            }
        });
    }

    private void failed(long target, Throwable failure) {
        if (node.getNodeState().isActive()) {
            LOG.warn("{}: trimming to {} failed and will be retried", group, target + 1, failure);
        }
    }

    private boolean canTrimTo(long target) {
        return target > snapshots.mark().index()
                && target <= state.appliedIndex()
                && node.getNodeState().isActive()
                && target <= node.getLastAppliedLogIndex()
                && !followers.holds(target);
    }

    private CompletableFuture<Void> save(long index) {
        CompletableFuture<Void> saved = new CompletableFuture<>();
        try {
            snapshots.plan(index);
            node.snapshot(status -> complete(saved, status));
        } catch (RuntimeException e) {
            saved.completeExceptionally(e);
        }
        return saved.orTimeout(SAVE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static void complete(CompletableFuture<Void> saved, Status status) {
        if (status.isOk()) {
            saved.complete(null);
        } else {
            saved.completeExceptionally(new IllegalStateException(status.getErrorMsg()));
        }
    }
}
