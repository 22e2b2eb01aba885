package io.raftmq.store.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.Message;
import io.raftmq.store.GroupId;
import io.raftmq.store.transport.RequestGate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a replica that starts empty in a running group from acting as an erased predecessor. Old configurations name the same
 * address as a voter, so without this it could complete the quorum of a stale candidate or a deposed leader.
 *
 * <pre>
 * unconfirmed --ReadIndex from a leader; join point fsynced--> copying --own log reaches the join point--> member
 * </pre>
 *
 * <ul>
 *   <li>Unconfirmed, it refuses every request, heartbeats too, so a deposed leader cannot confirm itself with its help.
 *   <li>From then on it refuses leaders of earlier terms, and candidates whose log does not reach the {@link JoinPoint}.
 *   <li>It becomes a candidate only as a member.
 * </ul>
 *
 * Only requests that every release answers are used, so this works in a cluster of mixed versions. Thread-safe.
 */
final class Admission implements RequestGate {
    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);
    private static final String UNCONFIRMED = "this replica is joining and has not confirmed the leader yet";

    private final GroupId group;
    private final Function<String, CompletableFuture<Long>> readIndex;
    private final Function<JoinPoint, CompletableFuture<Void>> persist;
    private final AtomicBoolean inFlight = new AtomicBoolean();

    /** -1 until a leader has answered. */
    private volatile long commitIndex = -1;

    private volatile @Nullable JoinPoint joinPoint;
    private volatile boolean member;

    /**
     * @param known the stored join point; null if the replica is unconfirmed
     * @param readIndex asks the named leader for the commit index, which it confirms with a quorum
     * @param persist completes when the join point is on disk
     */
    Admission(
            GroupId group,
            @Nullable JoinPoint known,
            Function<String, CompletableFuture<Long>> readIndex,
            Function<JoinPoint, CompletableFuture<Void>> persist) {
        this.group = group;
        this.joinPoint = known;
        this.member = JoinPoint.FOUNDER.equals(known);
        this.readIndex = readIndex;
        this.persist = persist;
    }

    /** Whether the configurations in this replica's log are about it, and not about a predecessor. */
    boolean isMember() {
        return member;
    }

    /** Notes the replica's last entry; returns {@link #isMember}. Committed entries are never truncated, so it stays one. */
    boolean logEndsAt(long term, long index) {
        JoinPoint point = joinPoint;
        if (point != null && point.isReachedBy(term, index)) {
            member = true;
        }
        return member;
    }

    @Override
    public @Nullable String refusal(Message request) {
        JoinPoint point = joinPoint;
        if (point == null) {
            confirm(request);
            return UNCONFIRMED;
        }
        if (request instanceof RequestVoteRequest vote) {
            return point.isReachedBy(vote.getLastLogTerm(), vote.getLastLogIndex())
                    ? null
                    : "the candidate lacks entries that were committed before this replica joined";
        }
        return leaderTerm(request) >= point.term() ? null : "the leader was deposed before this replica joined";
    }

    private static long leaderTerm(Message request) {
        if (request instanceof AppendEntriesRequest append) {
            return append.getTerm();
        }
        return request instanceof InstallSnapshotRequest snapshot
                ? snapshot.getTerm()
                : ((TimeoutNowRequest) request).getTerm();
    }

    /** Takes the next step. The leader repeats its refused request, which also retries a step that failed. */
    private void confirm(Message request) {
        long index = commitIndex;
        if (request instanceof AppendEntriesRequest append) {
            if (index < 0) {
                askForCommitIndex(append.getServerId());
            } else if (append.getCommittedIndex() >= index) {
                // ReadIndex names no term. Any leader that knows the index to be committed has one that is late enough.
                join(new JoinPoint(append.getTerm(), index));
            }
        } else if (index < 0 && request instanceof InstallSnapshotRequest snapshot) {
            askForCommitIndex(snapshot.getServerId());
        }
    }

    private void askForCommitIndex(String leader) {
        if (inFlight.compareAndSet(false, true)) {
            finish(readIndex.apply(leader).thenAccept(index -> commitIndex = index));
        }
    }

    private void join(JoinPoint point) {
        if (!inFlight.compareAndSet(false, true)) {
            return;
        }
        if (joinPoint != null) {
            inFlight.set(false); // another request completed the step meanwhile
            return;
        }
        finish(persist.apply(point).thenRun(() -> {
            joinPoint = point;
            LOG.info("{}: joining in term {} at index {}", group, point.term(), point.index());
        }));
    }

    private void finish(CompletableFuture<Void> step) {
        var unused = step.whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.debug("{}: cannot join yet: {}", group, failure.getMessage());
            }
            inFlight.set(false);
        });
    }
}
