package io.raftmq.store.raft;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.GroupId;
import io.raftmq.store.LogSlice;
import io.raftmq.store.Membership;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.raft.EntryRepairs.Outcome;
import io.raftmq.store.raft.RepairFallback.Need;
import io.raftmq.store.transport.ReplicatorReads;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One replica's reads of its log: a corrupt entry is repaired from a peer, and a {@link RepairFallback} applies if it cannot be. */
final class RepairingReads {
    private static final Logger LOG = LoggerFactory.getLogger(RepairingReads.class);
    private static final Duration CONSUMER_WAIT = Duration.ofSeconds(5);
    private static final Duration REPLAY_RETRY = Duration.ofMillis(250);
    private static final long TRANSFER_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final HostResources host;
    private final GroupContext group;
    private final GroupLog log;
    private final Supplier<Membership> members;
    private final BiPredicate<PeerAddress, Long> transfer;
    private final Supplier<Set<PeerAddress>> peers = this::peers;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean replayWaits;
    private volatile long nextTransferNanos = System.nanoTime();

    /** @param transfer begins to transfer leadership to a peer, if this replica leads and the peer has an index */
    RepairingReads(
            HostResources host,
            GroupContext group,
            GroupLog log,
            Supplier<Membership> members,
            BiPredicate<PeerAddress, Long> transfer) {
        this.host = host;
        this.group = group;
        this.log = log;
        this.members = members;
        this.transfer = transfer;
    }

    /**
     * Lets a replica start whose log recovery found with corrupt entries and no other damage, unless they may hide a membership
     * change.
     */
    static boolean admit(HostResources host, GroupId id) {
        if (!host.commitLog().repair().isRepairable(id)) {
            return false;
        }
        try {
            boolean knowsMembers = ConfigurationHistory.load(
                            host.state(), id, host.commitLog().group(id), SnapshotMark.read(host.state(), id))
                    .latest()
                    .isPresent();
            if (knowsMembers) {
                host.commitLog().repair().admit(id);
            }
            return knowsMembers;
        } catch (DamagedEntryException | IllegalArgumentException membersUnknown) {
            return false;
        }
    }

    void start() {
        host.repairs().register(group.id(), peers);
    }

    /** Also ends a replay that waits for a repair. */
    void stop() {
        stopped.countDown();
        host.repairs().unregister(group.id(), peers);
    }

    /** For a consumer, who waits for the first attempt only: the few threads that read for consumers serve all groups. */
    LogSlice slice(long index) {
        try {
            return log.slice(index);
        } catch (DamagedEntryException e) {
            CorruptEntry entry = entry(index);
            boolean waits = group.mayWait() && !host.repairs().hasFailed(entry);
            Outcome outcome = await(repair(entry, Need.CONSUMER), waits ? CONSUMER_WAIT : Duration.ZERO);
            if (outcome == null || !outcome.repaired()) {
                throw e;
            }
            return log.slice(index);
        }
    }

    /**
     * For JRaft. A replicator holds a lock that the group's loop needs, so it never waits: it gets the exception, and tries again.
     * A replay waits, while the replica goes on voting and appending.
     *
     * @return null if the replica is stopped or quarantined instead
     */
    @Nullable
    LogRecord read(long index) {
        while (true) {
            try {
                return log.read(index);
            } catch (DamagedEntryException e) {
                if (ReplicatorReads.isReading()) {
                    var unused = repair(entry(index), Need.REPLICATION);
                    throw e;
                }
                if (!group.mayWait() || peers().isEmpty()) {
                    group.quarantine("entry " + index + " is damaged on this node's disk", e);
                    return null;
                }
                if (!awaitForReplay(entry(index))) {
                    return null;
                }
            }
        }
    }

    /** Returns false if the replica has stopped. */
    private boolean awaitForReplay(CorruptEntry entry) {
        replayWaits = true;
        Outcome outcome = await(repair(entry, Need.REPLAY), REPLAY_RETRY);
        long pause = outcome == null || outcome.repaired() ? 0 : REPLAY_RETRY.toMillis();
        try {
            return !stopped.await(pause, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            replayWaits = false;
        }
    }

    /** Whether the state machine is stopped at a corrupt entry. */
    boolean replayWaits() {
        return replayWaits;
    }

    private CompletableFuture<Outcome> repair(CorruptEntry entry, Need need) {
        CompletableFuture<Outcome> attempt = host.repairs().repair(entry);
        // On another thread: this one may hold locks of JRaft's.
        var unused = attempt.thenAcceptAsync(outcome -> fallBack(entry, need, outcome), host.pool());
        return attempt;
    }

    private void fallBack(CorruptEntry entry, Need need, Outcome outcome) {
        if (outcome.repaired() || stopped.getCount() == 0) {
            return;
        }
        boolean applied = host.state().group(group.id()).appliedIndex() >= entry.index();
        RepairFallback fallback = RepairFallback.decide(need, members.get().voters(), outcome.answers(), applied);
        if (fallback.quarantine()) {
            group.quarantine(
                    "entry " + entry.index() + " is damaged on this node's disk and cannot be repaired: "
                            + outcome.failure(),
                    null);
        } else if (System.nanoTime() - nextTransferNanos >= 0) {
            for (PeerAddress successor : fallback.successors()) {
                if (transfer.test(successor, entry.index())) {
                    nextTransferNanos = System.nanoTime() + TRANSFER_PAUSE_NANOS;
                    LOG.warn("{} cannot be repaired; leadership is transferred to {}", entry, successor);
                    return;
                }
            }
        }
    }

    private static @Nullable Outcome await(CompletableFuture<Outcome> attempt, Duration limit) {
        try {
            return attempt.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }

    private CorruptEntry entry(long index) {
        return new CorruptEntry(group.id(), index, log.term(index));
    }

    Set<PeerAddress> peers() {
        Membership membership = members.get();
        Set<PeerAddress> others = new HashSet<>(membership.voters());
        others.addAll(membership.learners());
        others.remove(host.options().self());
        return others;
    }
}
