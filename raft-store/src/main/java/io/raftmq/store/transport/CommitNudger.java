package io.raftmq.store.transport;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells followers soon that what they hold is committed. In Raft they learn it with the next entries or heartbeat; with
 * heartbeats 10 s apart, whoever follows a group that fell quiet (a broker that waits for metadata) would learn of its last
 * entries seconds late. So when entries were sent and nothing followed them, a heartbeat does. A busy group costs a look
 * now and then, an idle one nothing. It serves the appends that {@link CommitBatches} does not. Thread-safe.
 */
final class CommitNudger {
    private static final long LAST_MILLIS = 2_000;

    /**
     * A follower keeps entries on its heap until it knows them committed. Where a producer goes round many partitions with full batches, those of
     * half a second outlive the young generation, and cost full collections.
     */
    private static final int HEAVY_BYTES = 128 << 10;

    private static final long HEAVY_MILLIS = 40;

    /** What one follower was told: entries up to here, committed up to there. */
    private record Told(long lastIndex, long committed) {
        boolean lacksCommit() {
            return committed < lastIndex;
        }
    }

    private final ReplicatorGroup replicators;
    private final DelayedExecutor after;
    private final long firstMillis;
    private final Map<String, Told> followers = new ConcurrentHashMap<>();
    private final AtomicBoolean looking = new AtomicBoolean();
    private volatile boolean sentSinceLook;

    /** With the entries that were sent last. */
    private volatile long patienceMillis;

    /** Runs something later. */
    @FunctionalInterface
    interface DelayedExecutor {
        void run(Runnable task, long millis);
    }

    /**
     * A nudger.
     *
     * @param firstMillis how long entries may go unfollowed; each further heartbeat for the same entries waits twice as long
     */
    CommitNudger(ReplicatorGroup replicators, DelayedExecutor after, long firstMillis) {
        this.firstMillis = firstMillis;
        this.patienceMillis = firstMillis;
        this.replicators = replicators;
        this.after = after;
    }

    /** {@code request} is being sent to the follower it names. */
    void onSending(AppendEntriesRequest request) {
        int count = request.getEntriesCount();
        long last = request.getPrevLogIndex() + count;
        if (count > 0) {
            followers.merge(
                    request.getPeerId(),
                    new Told(last, committedBy(request)),
                    (old, fresh) -> new Told(fresh.lastIndex, Math.max(old.committed, fresh.committed)));
            patienceMillis = request.getData().size() < HEAVY_BYTES ? firstMillis : Math.min(firstMillis, HEAVY_MILLIS);
            sentSinceLook = true;
            if (looking.compareAndSet(false, true)) {
                lookSoon();
            }
        } else {
            onCommitSent(request);
        }
    }

    /** Notes only the commit index that {@code request} carries. */
    void onCommitSent(AppendEntriesRequest request) {
        if (!followers.isEmpty()) {
            long committed = committedBy(request);
            followers.computeIfPresent(
                    request.getPeerId(), (peer, old) -> new Told(old.lastIndex, Math.max(old.committed, committed)));
        }
    }

    /** A follower trusts the leader's commit index only as far as the request reaches. */
    private static long committedBy(AppendEntriesRequest request) {
        return Math.min(request.getCommittedIndex(), request.getPrevLogIndex() + request.getEntriesCount());
    }

    /** Sends heartbeats in place of a notice that has already waited. Does not block. */
    void takeOver(CommitNotice notice) {
        followers.merge(
                notice.follower(),
                new Told(notice.index(), 0),
                (old, late) -> new Told(Math.max(old.lastIndex, late.lastIndex), old.committed));
        if (looking.compareAndSet(false, true)) {
            after.run(() -> look(firstMillis), 0);
        }
    }

    private void lookSoon() {
        long millis = patienceMillis;
        after.run(() -> look(millis), millis);
    }

    private void look(long waitedMillis) {
        boolean busy = sentSinceLook;
        sentSinceLook = false;
        followers.values().removeIf(told -> !told.lacksCommit());
        if (!busy) {
            followers.keySet().forEach(this::sendHeartbeat);
        }
        if (followers.isEmpty()) {
            looking.set(false);
            if (!followers.isEmpty() && looking.compareAndSet(false, true)) {
                lookSoon();
            }
            return;
        }
        if (!busy && waitedMillis >= LAST_MILLIS) {
            // The group's own heartbeats do the rest: the follower is down, or this node leads no longer.
            followers.clear();
            looking.set(false);
            return;
        }
        long next = busy ? patienceMillis : 2 * waitedMillis;
        after.run(() -> look(next), next);
    }

    private void sendHeartbeat(String follower) {
        if (!Heartbeats.send(replicators, follower)) {
            followers.remove(follower);
        }
    }
}
