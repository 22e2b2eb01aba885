package io.raftmq.store.check;

import io.raftmq.store.PeerAddress;
import io.raftmq.store.check.CheckRequest.Step;
import io.raftmq.store.state.StateHash;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One check of one group, run by its leader. Every voter takes a snapshot. In an idle group they all have the same applied
 * index; otherwise the leader appends an empty entry, at which each takes another. The leader then polls for the hashes,
 * and sends the verdict. Blocks until it is done.
 */
final class Check {
    private static final Logger LOG = LoggerFactory.getLogger(Check.class);

    /** The check goes on without the replicas it waits for when none of them has made progress for this long. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long FIRST_POLL_MILLIS = 5;
    private static final long MAX_POLL_MILLIS = 500;
    private static final int VERDICT_ATTEMPTS = 3;

    private final CheckedReplica leader;
    private final Participant local;
    private final StateChecks.Transport transport;
    private final CheckCounters counters;
    private final Pause pause;
    private final Set<PeerAddress> voters;
    private final long id = ThreadLocalRandom.current().nextLong();

    Check(
            CheckedReplica leader,
            Participant local,
            StateChecks.Transport transport,
            CheckCounters counters,
            Pause pause) {
        this.leader = leader;
        this.local = local;
        this.transport = transport;
        this.counters = counters;
        this.pause = pause;
        this.voters = leader.membership().voters();
    }

    /** Returns true if nothing is left to do until the next interval: all voters have the same state, or there is only one. */
    boolean run() {
        if (!leader.membershipSettled() || !voters.contains(leader.self())) {
            return false;
        }
        if (voters.size() == 1) {
            return true;
        }
        Map<PeerAddress, CheckReply> begun = ask(voters, Step.BEGIN, 0, null);
        long index = commonIndex(begun).orElse(-1);
        Map<PeerAddress, StateHash> hashes = index < 0 ? Map.of() : hashes(begun.keySet(), index);
        if (!leader.membershipSettled() || !leader.membership().voters().equals(voters)) {
            hashes = Map.of(); // a majority of the earlier voters need not be one of today's
        }
        Verdict verdict = Verdict.of(hashes.values(), voters.size());
        if (hashes.size() < voters.size()) {
            counters.incomplete.increment();
            LOG.debug("{}: of {}, only {} delivered a state hash", leader.id(), voters, hashes.keySet());
        }
        if (verdict.outcome() == Step.MISMATCH) {
            report(index, hashes, verdict);
        }
        announce(begun.keySet(), verdict);
        return verdict.outcome() == Step.MATCH && hashes.size() == voters.size();
    }

    private OptionalLong commonIndex(Map<PeerAddress, CheckReply> begun) {
        CheckReply own = begun.get(leader.self());
        if (own == null || begun.size() < 2) {
            return OptionalLong.empty();
        }
        if (begun.values().stream().allMatch(reply -> reply.index() == own.index())) {
            return OptionalLong.of(own.index());
        }
        leader.appendEmptyEntry();
        long began = System.nanoTime();
        OptionalLong index = OptionalLong.empty();
        while (index.isEmpty()
                && leader.isLeader()
                && System.nanoTime() - began < STALL_NANOS
                && pause.sleep(FIRST_POLL_MILLIS)) {
            index = local.indexAtEmptyEntry(leader.id(), id);
        }
        return index;
    }

    /** Each round asks every replica, also those that are done: only those still running at the end count towards a majority. */
    private Map<PeerAddress, StateHash> hashes(Set<PeerAddress> replicas, long index) {
        Map<PeerAddress, CheckReply> replies = Map.of();
        Set<PeerAddress> asked = replicas;
        long progressNanos = System.nanoTime();
        for (long wait = FIRST_POLL_MILLIS; ; wait = Math.min(2 * wait, MAX_POLL_MILLIS)) {
            Map<PeerAddress, CheckReply> latest = ask(asked, Step.HASH, index, null);
            latest.values().removeIf(reply -> reply.index() > index);
            if (!latest.equals(replies)) {
                progressNanos = System.nanoTime();
            }
            replies = latest;
            asked = latest.keySet();
            if (latest.size() < 2
                    || latest.values().stream().allMatch(reply -> reply.hash() != null)
                    || System.nanoTime() - progressNanos > STALL_NANOS) {
                break;
            }
            if (!pause.sleep(wait)) {
                return Map.of();
            }
        }
        Map<PeerAddress, StateHash> hashes = new HashMap<>();
        replies.forEach((replica, reply) -> {
            if (reply.hash() != null && reply.index() == index) {
                hashes.put(replica, reply.hash());
            }
        });
        return hashes;
    }

    private void report(long index, Map<PeerAddress, StateHash> hashes, Verdict verdict) {
        LOG.error(
                "{}: state mismatch at index {}: {}. {}",
                leader.id(),
                index,
                hashes,
                verdict.majority() == null
                        ? "No majority of the " + voters.size() + " voters agrees, so no replica is quarantined;"
                                + " see docs/operations/state-check.md"
                        : "Each replica whose hash is not " + verdict.majority() + " is quarantined");
    }

    /** The leader comes last: if it is the one that differs, its node may stop. */
    private void announce(Set<PeerAddress> replicas, Verdict verdict) {
        Set<PeerAddress> followers = new HashSet<>(replicas);
        followers.remove(leader.self());
        int attempts = verdict.outcome() == Step.MISMATCH ? VERDICT_ATTEMPTS : 1;
        for (int i = 0; i < attempts && !followers.isEmpty(); i++) {
            followers.removeAll(
                    ask(followers, verdict.outcome(), 0, verdict.majority()).keySet());
        }
        ask(Set.of(leader.self()), verdict.outcome(), 0, verdict.majority());
    }

    /** Asks the replicas in parallel; returns the replies of those that take part. */
    private Map<PeerAddress, CheckReply> ask(
            Set<PeerAddress> replicas, Step step, long index, @Nullable StateHash majority) {
        Map<PeerAddress, CompletableFuture<CheckReply>> pending = new HashMap<>();
        for (PeerAddress replica : replicas) {
            CheckRequest request = new CheckRequest(step, leader.id(), replica.incarnation(), id, index, majority);
            pending.put(
                    replica,
                    replica.equals(leader.self())
                            ? CompletableFuture.completedFuture(local.answer(request))
                            : transport.ask(replica, request.encode()).thenApply(CheckReply::decode));
        }
        Map<PeerAddress, CheckReply> replies = new HashMap<>();
        pending.forEach((replica, reply) -> replies.put(
                replica, reply.exceptionally(failure -> CheckReply.ABSENT).join()));
        replies.values().removeIf(CheckReply::isAbsent);
        return replies;
    }
}
