package io.raftmq.store.transport;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.raftmq.store.transport.frame.MessageType;
import io.raftmq.store.transport.liveness.RetryScheduler;
import io.raftmq.store.transport.liveness.TimeoutScale;
import io.raftmq.store.transport.net.NodeAddress;
import io.raftmq.store.transport.net.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One group's thin view of its node's {@link RaftTransport}, found through the {@link RaftNodeOptions} that JRaft hands
 * to {@link #init}. It owns no connection, so closing it, or one group's wish to close a connection, closes nothing.
 */
final class TransportRpcClient implements RpcClient {
    private static final long VOTE_TIMEOUT_MILLIS = 1_000;

    private volatile @Nullable RaftNodeOptions options;
    private volatile @Nullable RaftTransport transport;
    private @Nullable ReplicatorGroup replicators;
    private volatile @Nullable CommitNudger nudger;

    /**
     * @throws IllegalArgumentException if the options are not {@link RaftNodeOptions}: such a node would have no transport
     */
    @Override
    public boolean init(RpcOptions options) {
        if (!(options instanceof RaftNodeOptions nodeOptions)) {
            throw new IllegalArgumentException("a JRaft node needs RaftNodeOptions, which name its transport; got "
                    + options.getClass().getName());
        }
        this.options = nodeOptions;
        transport = nodeOptions.transport();
        if (replicators != null) {
            nodeOptions.replicatesThrough(replicators);
            nudger = new CommitNudger(replicators, this::runLater, nodeOptions.commitToldWithinMillis());
        }
        return true;
    }

    @Override
    public void shutdown() {
        transport = null;
    }

    /** Always true: a call to a dead peer fails at once by itself, and JRaft would dial under the group's lock otherwise. */
    @Override
    public boolean checkConnection(Endpoint endpoint) {
        return true;
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        return true;
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        // The connection is shared by all groups; it is not this group's to close.
    }

    /**
     * JRaft calls it before {@link #init}. Its purpose, to retry replicators that could not connect, is none here; but it is
     * the one place where JRaft shows them, and how far each peer is can be asked of nobody else.
     */
    @Override
    public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {
        replicators = replicatorGroup;
    }

    private void runLater(Runnable task, long millis) {
        RaftTransport to = transport;
        if (to != null) {
            to.runLater(task, millis);
        }
    }

    @Override
    public Object invokeSync(Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMillis)
            throws InterruptedException, RemotingException {
        CompletableFuture<Message> answer = new CompletableFuture<>();
        required().call(endpoint, (Message) request, timeoutMillis, Runnable::run, (response, failure) -> {
            if (failure == null) {
                answer.complete(response);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        try {
            return answer.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new InvokeTimeoutException(e);
        } catch (ExecutionException e) {
            throw new RemotingException(e.getCause());
        }
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint,
            Object request,
            @Nullable InvokeContext context,
            InvokeCallback callback,
            long timeoutMillis)
            throws RemotingException {
        Message whole =
                request instanceof AppendEntriesRequest append ? PayloadBypass.completed(append) : (Message) request;
        RaftTransport to = required();
        boolean crossesSites = to.isInOtherSite(endpoint)
                && (request instanceof AppendEntriesRequest || request instanceof InstallSnapshotRequest);
        Executor executor =
                crossesSites && !goesFirst() ? to.siteLink(endpoint).executor() : executorOf(request, callback, to);
        Reply toJraft = (response, failure) -> {
            if (request instanceof RequestVoteRequest vote && vote.getPreVote() && !givesVote(response)) {
                refused();
            }
            if (request instanceof InstallSnapshotRequest install && response != null) {
                heartbeatIfRefused(install, response);
            }
            if (request instanceof AppendEntriesRequest append
                    && response != null
                    && ReplicaRequests.isBusy(response)) {
                checkQuorumWithout(to, append);
            }
            if (deposes(request, response)) {
                completeLater(
                        to, to.electionsLane(), () -> complete(to, endpoint, request, callback, response, failure));
            } else {
                complete(to, endpoint, request, callback, response, failure);
            }
        };
        Reply outcome = crossesSites ? tracked(request, toJraft) : toJraft;
        Reply reply = request instanceof AppendEntriesRequest append && isProbe(append) && !goesFirst()
                ? whenWorthwhile(to, endpoint, append, executor, outcome)
                : outcome;
        if (whole instanceof AppendEntriesRequest append && to.hasNodeLiveness()) {
            tellCommitLater(to, endpoint, append, crossesSites);
        }
        long timeout = crossesSites && !MessageType.isHeartbeat(whole)
                ? Math.max(timeoutMillis, SiteLink.TIMEOUT_MILLIS)
                : timeoutFor(request, timeoutMillis, to.timeoutScale());
        RaftNodeOptions node = options;
        if (request instanceof RequestVoteRequest) {
            send(to, endpoint, whole, timeout, executor, timed(to, endpoint, reply));
        } else if (node == null || !node.isCopy(whole)) {
            send(to, endpoint, whole, timeout, executor, reply);
        } else if (whole instanceof AppendEntriesRequest append) {
            send(
                    to,
                    endpoint,
                    whole,
                    timeout,
                    executor,
                    paced(to, append.getData().size(), executor, reply));
        } else {
            Reply counted = (response, failure) -> {
                if (response instanceof GetFileResponse piece) {
                    to.copyPace().charge(piece.getData().size());
                }
                reply.complete(response, failure);
            };
            to.runLater(
                    () -> send(to, endpoint, whole, timeout, executor, counted),
                    to.copyPace().charge(0));
        }
    }

    private static boolean isProbe(AppendEntriesRequest append) {
        return append.getEntriesCount() == 0 && !MessageType.isHeartbeat(append);
    }

    /**
     * Delays the outcome of a probe, as a slow network might: a failure until the replica runs, and the success of a replica that lags
     * until the link has room.
     */
    private static Reply whenWorthwhile(
            RaftTransport to, Endpoint peer, AppendEntriesRequest probe, Executor executor, Reply reply) {
        return (response, failure) -> {
            Runnable outcome = () -> reply.complete(response, failure);
            if (response == null ? to.isDown(peer) : ReplicaRequests.isNotFound(response)) {
                to.absentReplicas(peer)
                        .hold(probe.getGroupId(), probe.getPeerId(), () -> completeLater(to, executor, outcome));
            } else if (response instanceof AppendEntriesResponse answer
                    && answer.getSuccess()
                    && probe.getCommittedIndex() > probe.getPrevLogIndex()
                    && !to.isInOtherSite(peer)) { // a SiteLink has its own turns
                to.catchUpTurns(peer).add(outcome);
            } else {
                outcome.run();
            }
        };
    }

    /** A standby gets heartbeats, since a promotion counts only what it has applied as certain. */
    private void tellCommitLater(RaftTransport to, Endpoint follower, AppendEntriesRequest append, boolean standby) {
        CommitNudger own = nudger;
        RaftNodeOptions node = options;
        if (own == null || node == null) {
            return;
        }
        CommitProgress progress = standby ? null : node.commitProgress();
        CommitNotice notice = CommitNotice.after(append);
        if (progress != null && notice != null && to.commitBatches(follower).add(notice, progress, own::takeOver)) {
            own.onCommitSent(append);
        } else {
            own.onSending(append);
        }
    }

    /**
     * Measures a vote request. One that times out counts too, or late responses would never be seen. But it counts without the slack,
     * which a replica that never responds would otherwise drive to its limit.
     */
    private static Reply timed(RaftTransport to, Endpoint voter, Reply reply) {
        long sent = System.nanoTime();
        return (response, failure) -> {
            long limit = failure == null ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(VOTE_TIMEOUT_MILLIS);
            long elapsed = Math.min(System.nanoTime() - sent, limit);
            to.liveness().onVoteCompleted(new NodeAddress(voter.getIp(), voter.getPort()), elapsed);
            reply.complete(response, failure);
        };
    }

    /**
     * Delays the acknowledgement of copied entries. A replicator has a window of requests in flight, so that slows it down, without
     * holding payloads or running into a timeout.
     */
    private static Reply paced(RaftTransport to, int bytes, Executor executor, Reply reply) {
        return (response, failure) -> {
            long pause = response instanceof AppendEntriesResponse answer && answer.getSuccess()
                    ? to.copyPace().charge(bytes)
                    : 0;
            if (pause == 0) {
                reply.complete(response, failure);
            } else {
                to.runLater(() -> completeLater(to, executor, () -> reply.complete(response, failure)), pause);
            }
        };
    }

    /** Shows a response from the other site to the {@link StandbyReplicator}, which the first one installs. */
    private Reply tracked(Object request, Reply reply) {
        String peer = request instanceof AppendEntriesRequest append
                ? append.getPeerId()
                : ((InstallSnapshotRequest) request).getPeerId();
        return (response, failure) -> {
            RaftNodeOptions node = options;
            StandbyReplicator standby = node == null ? null : node.standby(PeerId.parsePeer(peer));
            if (standby != null && response != null && request instanceof InstallSnapshotRequest) {
                standby.beforeSnapshotResponse();
            }
            reply.complete(response, failure);
            if (standby != null) {
                standby.afterResponse();
            }
        };
    }

    private boolean goesFirst() {
        RaftNodeOptions node = options;
        return node != null && node.goesFirst();
    }

    private void send(
            RaftTransport to, Endpoint endpoint, Message request, long timeoutMillis, Executor executor, Reply reply) {
        try {
            to.call(endpoint, request, to.isInOtherSite(endpoint) && goesFirst(), timeoutMillis, executor, reply);
        } catch (RemotingException notSent) {
            // Not thrown on: JRaft would handle it where a retry cannot be hastened.
            completeLater(to, executor, () -> reply.complete(null, notSent));
        }
    }

    private Executor executorOf(Object request, InvokeCallback callback, RaftTransport to) {
        if (request instanceof RequestVoteRequest) {
            return to.electionsLane(); // JRaft would make a thread for each group
        }
        Executor wished = callback.executor() == null ? to.commonLane() : callback.executor();
        RaftNodeOptions node = options;
        return node != null && request instanceof AppendEntriesRequest append
                ? node.stepsAfter(append, wished)
                : wished;
    }

    private static boolean givesVote(@Nullable Message response) {
        return response instanceof RequestVoteResponse answer && answer.getGranted();
    }

    /** A leader that offers snapshots sends nothing else, and JRaft ignores why they are refused. */
    private void heartbeatIfRefused(InstallSnapshotRequest install, Message response) {
        ReplicatorGroup group = replicators;
        if (group == null || (response instanceof InstallSnapshotResponse answer && answer.getSuccess())) {
            return;
        }
        if (response instanceof InstallSnapshotResponse answer && answer.getTerm() > install.getTerm()) {
            Heartbeats.learnTerm(group, install.getPeerId());
        } else {
            Heartbeats.send(group, install.getPeerId()); // a new replica refuses snapshots until it has had one
        }
    }

    /** A voter's node can be healthy while its replica, which has returned empty, refuses this leader. A heartbeat tells. */
    private void checkQuorumWithout(RaftTransport to, AppendEntriesRequest refused) {
        RaftNodeOptions node = options;
        if (node != null && node.needsForQuorum(refused.getPeerId())) {
            completeLater(to, to.electionsLane(), () -> {
                if (MessageType.isHeartbeat(refused)) {
                    node.stepDownWithout(refused.getPeerId());
                } else {
                    node.showLeader(refused.getPeerId());
                }
            });
        }
    }

    private void refused() {
        RaftNodeOptions node = options;
        if (node != null) {
            node.voteRefused();
        }
    }

    /** Whether the answer ends this node's leadership: it writes its vote then, which waits for the disk. */
    private static boolean deposes(Object request, @Nullable Message response) {
        return request instanceof AppendEntriesRequest append
                && response instanceof AppendEntriesResponse answer
                && answer.getTerm() > append.getTerm();
    }

    private static void completeLater(RaftTransport to, Executor executor, Runnable completion) {
        try {
            executor.execute(completion);
        } catch (RejectedExecutionException full) {
            to.commonLane().execute(completion);
        }
    }

    /**
     * A vote is worth nothing once the candidate has tried again. Entries wait behind those of the node's other groups, and sending
     * them again would lengthen that queue.
     */
    private static long timeoutFor(Object request, long timeoutMillis, TimeoutScale scale) {
        if (request instanceof RequestVoteRequest) {
            return Math.min(timeoutMillis + scale.slackMillis(), scale.ofMillis(VOTE_TIMEOUT_MILLIS));
        }
        boolean entries = request instanceof AppendEntriesRequest append && !MessageType.isHeartbeat(append);
        return entries ? scale.ofMillis(timeoutMillis) : timeoutMillis;
    }

    /**
     * Entries are answered in any order, and JRaft handles the answers in the order of the requests: a success may be what it
     * waited for to handle a failure that came before.
     */
    private void complete(
            RaftTransport to,
            Endpoint endpoint,
            Object request,
            InvokeCallback callback,
            @Nullable Message response,
            @Nullable Throwable failure) {
        boolean maybeFailed = request instanceof AppendEntriesRequest append && !MessageType.isHeartbeat(append);
        if (failure != null || response instanceof ErrorResponse || maybeFailed) {
            RaftNodeOptions node = options;
            boolean paced = node == null || !node.goesFirst();
            RetryScheduler.handleFailure(
                    () -> to.retryMillis(endpoint, paced, node != null && node.isBusy()),
                    () -> callback.complete(response, failure));
        } else {
            callback.complete(response, null);
        }
    }

    private RaftTransport required() throws RemotingException {
        RaftTransport to = transport;
        if (to == null) {
            throw new RemotingException("this RPC client is shut down");
        }
        return to;
    }
}
