package io.raftmq.store.transport;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.Message;
import io.raftmq.store.LeaderStatus;
import io.raftmq.store.transport.liveness.FirableTimers;
import io.raftmq.store.transport.liveness.Quorum;
import io.raftmq.store.transport.liveness.ReplicaElections;
import io.raftmq.store.transport.liveness.TermConfirmation;
import java.util.Collection;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The options of one JRaft node (one replica of one group) on a {@link RaftTransport}. How a group host uses it:
 *
 * <pre>{@code
 * RaftNodeOptions options = new RaftNodeOptions(transport);   // sets election timeout, shared timers and pools
 * options.setFsm(...); options.setLogUri(...); ...            // everything else as with any NodeOptions
 * Node node = RaftServiceFactory.createRaftNode(groupId, peerId);
 * options.start(node);                                        // once; from now on elections are hastened
 * ...                                                         // in StateMachine.onConfigurationCommitted:
 * options.votersChanged(conf.getPeers());
 * ...
 * options.stopping();                                         // before node.shutdown()
 * node.shutdown(); node.join();
 * }</pre>
 *
 * <p>With node liveness the election timeout is 90 s and heartbeats are 30 s apart, whatever is set: this node's peers are
 * judged once for all groups, and {@link #getElectionTimeoutMs} answers 0 while the leader's node seems dead. That is
 * JRaft's own question "may I still believe in this leader?", so pre-vote keeps its meaning. Without it JRaft's stock
 * timers run, with the election timeout that was set (1 s unless changed). Lease reads are refused: these timers are not
 * made for them.
 */
public final class RaftNodeOptions extends NodeOptions {
    private static final int STOCK_ELECTION_TIMEOUT_MILLIS = 1_000;
    private static final int QUIET_ELECTION_TIMEOUT_MILLIS = 90_000;
    private static final int QUIET_HEARTBEATS_PER_TIMEOUT = 3;
    /** A leader measures newcomers by the same setting: so long they may say nothing while they catch up. */
    private static final int QUIET_LEADERS_PATIENCE_MILLIS = 30_000;

    /** More than any lease that ran out just now, so that every follower counts as dead. */
    private static final int NO_LEASE = -1;

    private static final int TRANSFER_TIMEOUT_MILLIS = 1_000;
    private static final long COMMIT_TOLD_WITHIN_MILLIS = 200;

    private final RaftTransport transport;
    private volatile @Nullable Thread transferring;
    private volatile @Nullable ReplicatorGroup replicators;
    private final boolean quiet;
    private volatile @Nullable Node node;
    private volatile @Nullable ReplicaElections elections;
    private volatile @Nullable TermConfirmation confirmation;
    private volatile @Nullable ReadIndex readIndex;
    private volatile @Nullable Supplier<Quorum> quorum;
    private final AtomicBoolean installing = new AtomicBoolean();
    private volatile @Nullable PeerId firstLeader;
    private volatile @Nullable Executor steps;
    private volatile LongPredicate remembers = index -> false;
    private volatile Predicate<AppendEntriesRequest> lacksRoom = request -> false;
    private volatile LongSupplier trimmedUpTo = () -> 0;
    private volatile RequestGate gate = request -> null;
    private volatile Predicate<Message> copies = request -> false;
    private volatile long commitToldWithinMillis = COMMIT_TOLD_WITHIN_MILLIS;

    private volatile @Nullable CommitProgress commitProgress;
    private volatile boolean goesFirst;

    public RaftNodeOptions(RaftTransport transport) {
        this.transport = transport;
        this.quiet = transport.hasNodeLiveness();
        setElectionTimeoutMs(STOCK_ELECTION_TIMEOUT_MILLIS);
        setRaftOptions(JraftPatches.withoutScanner(() -> node));
        setDisableCli(true);
        setSharedElectionTimer(true);
        setSharedVoteTimer(true);
        setSharedStepDownTimer(true);
        setSharedSnapshotTimer(true);
        setSharedTimerPool(true);
        // JRaft makes a third of this many core threads for each group's callbacks: none, and one on demand.
        setRpcProcessorThreadPoolSize(2);
    }

    /**
     * Tells where the node's steps run that wait for nothing.
     *
     * @param remembers whether an entry can be had without the disk: what follows it can be sent to a peer then
     */
    public void stepsRun(Executor where, LongPredicate remembers) {
        this.steps = where;
        this.remembers = remembers;
    }

    /** Tells who is to lead a group that has had no leader yet; without node liveness it has no effect. */
    public void firstLeader(PeerId voter) {
        firstLeader = voter;
    }

    /** Tells whether the node has no room on its disk for a request; it is sent no entries meanwhile. */
    public void lacksRoom(Predicate<AppendEntriesRequest> lacks) {
        lacksRoom = lacks;
    }

    boolean lacksRoomFor(AppendEntriesRequest request) {
        return lacksRoom.test(request);
    }

    /** Tells the last index that the node's log has trimmed. */
    public void trimmedUpTo(LongSupplier index) {
        trimmedUpTo = index;
    }

    long trimmedUpTo() {
        return trimmedUpTo.getAsLong();
    }

    /** Tells the quorum of the node's latest configuration, without blocking. Only a group whose voters never change may omit it. */
    public void quorum(Supplier<Quorum> latest) {
        quorum = latest;
    }

    boolean hasStarted() {
        return readIndex != null;
    }

    /** @throws IllegalStateException before the node has started */
    public ReadIndex readIndex() {
        ReadIndex started = readIndex;
        if (started == null) {
            throw new IllegalStateException("this replica has not started");
        }
        return started;
    }

    /** Set while the node handles an InstallSnapshot request. */
    AtomicBoolean installing() {
        return installing;
    }

    /** JRaft's commit index, which its state machine learns a little later. */
    public long commitIndex() {
        return JraftPatches.commonOptions(Objects.requireNonNull(replicators))
                .getBallotBox()
                .getLastCommittedIndex();
    }

    /** Sets what may refuse requests to the node. */
    public void gate(RequestGate requests) {
        gate = requests;
    }

    public RequestGate gate() {
        return gate;
    }

    /** Tells which of the node's own requests fill a new replica, and so count against the copy rate limit. */
    public void copies(Predicate<Message> requests) {
        copies = requests;
    }

    boolean isCopy(Message request) {
        return copies.test(request);
    }

    /** How soon followers hear that a group's last entries are committed; 200 ms unless somebody waits there for them. */
    public void setCommitToldWithinMillis(long millis) {
        commitToldWithinMillis = millis;
    }

    /** Lets the commits of small entries reach followers together with those of other groups. */
    public void batchCommits(CommitProgress progress) {
        commitProgress = progress;
    }

    @Nullable
    CommitProgress commitProgress() {
        return commitProgress;
    }

    long commitToldWithinMillis() {
        return commitToldWithinMillis;
    }

    /** Lets this group's elections, {@linkplain RetryPace retries} and entries for the other site pass those of all others. To be called before the start. */
    public void goFirst() {
        goesFirst = true;
    }

    /** The replica has stored entries with a payload, which makes its group busy for a while. */
    public void entriesStored() {
        ReplicaElections known = elections;
        if (known != null) {
            known.activity().use();
        }
    }

    /** A client waits for a leader, which makes the group busy for a while. */
    public void leaderWanted() {
        ReplicaElections known = elections;
        if (known != null) {
            transport.leaderWanted(known);
        }
    }

    boolean isBusy() {
        ReplicaElections known = elections;
        return known != null && known.activity().isBusy();
    }

    boolean goesFirst() {
        return goesFirst;
    }

    /** Where entries of the leader that the node follows are taken in; {@code otherwise} if nobody told. */
    Executor steps(Executor otherwise) {
        Executor told = steps;
        return told == null ? otherwise : told;
    }

    /** Where a peer's answer to {@code request} is handled, which sends the peer what comes next. */
    Executor stepsAfter(AppendEntriesRequest request, Executor otherwise) {
        return remembers.test(request.getPrevLogIndex() + request.getEntriesCount()) ? steps(otherwise) : otherwise;
    }

    RaftTransport transport() {
        return transport;
    }

    void replicatesThrough(ReplicatorGroup group) {
        replicators = group;
    }

    /**
     * While this node leads: the index of the next entry {@code peer} lacks; empty when it is not being replicated to or
     * has not answered yet.
     */
    public OptionalLong nextIndex(PeerId peer) {
        ReplicatorGroup group = replicators;
        ThreadId replicator = group == null ? null : group.getReplicator(peer);
        long next = replicator == null ? 0 : Replicator.getNextIndex(replicator);
        return next > 0 ? OptionalLong.of(next) : OptionalLong.empty();
    }

    /** While this node leads: the replicator to {@code peer} if that is a learner in the other site, else null. */
    public @Nullable StandbyReplicator standby(PeerId peer) {
        ReplicatorGroup group = replicators;
        ThreadId replicator = group == null ? null : group.getReplicator(peer);
        if (replicator == null || !transport.isInOtherSite(peer.getEndpoint())) {
            return null;
        }
        SiteLink link = goesFirst ? null : transport.siteLink(peer.getEndpoint());
        return StandbyReplicator.of(replicator, link, getRaftOptions().getMaxBodySize());
    }

    /**
     * Starts {@code node} with these options, and tells the transport that it runs.
     *
     * @throws IllegalArgumentException if lease reads or JRaft's checksums were switched on
     * @throws IllegalStateException if it does not start
     */
    public void start(Node node) {
        if (getRaftOptions().getReadOnlyOptions() != ReadOnlyOption.ReadOnlySafe) {
            throw new IllegalArgumentException("lease reads are not safe with this transport's timers");
        }
        if (getRaftOptions().isEnableLogEntryChecksum()) {
            throw new IllegalArgumentException("JRaft's checksums must stay off: their field carries claim checks");
        }
        this.node = node;
        if (!node.init(this)) {
            throw new IllegalStateException("JRaft refused; see its log lines for the reason");
        }
        JraftPatches.cut(node);
        PayloadBypass.install(
                Objects.requireNonNull(replicators), getRaftOptions().getMaxBodySize());
        Quorum initial = Quorum.of(getInitialConf().getPeers());
        Supplier<Quorum> latest = Objects.requireNonNullElse(quorum, () -> initial);
        readIndex = new ReadIndex(node, Objects.requireNonNull(replicators), latest);
        if (quiet) {
            FirableTimers.require(node.getNodeId().toString());
            elections = transport.direct(node, latest, firstLeader, goesFirst, this::showLeader);
            confirmation = transport.confirmAfterPauses(node, elections, Objects.requireNonNull(replicators));
        }
    }

    /** See {@link io.raftmq.store.RaftGroup#leaderStatus}. */
    public LeaderStatus leaderStatus(Runnable askAgain) {
        TermConfirmation known = confirmation;
        return known == null ? LeaderStatus.CONFIRMED : known.status(askAgain);
    }

    /** The node has stepped down, so nothing needs to wait for the confirmation of its term. */
    public void leadershipEnded() {
        TermConfirmation known = confirmation;
        if (known != null) {
            known.stop();
        }
    }

    void showLeader(String follower) {
        ReplicatorGroup group = replicators;
        if (group != null) {
            Heartbeats.send(group, follower);
        }
    }

    /** Whether this node leads, and the other voters that seem to be alive are too few. */
    boolean needsForQuorum(String voter) {
        ReplicaElections known = elections;
        return known != null && known.needsForQuorum(voter);
    }

    /** Steps down if it needs this voter, which has refused its heartbeat. Blocks on the group's lock. */
    void stepDownWithout(String voter) {
        ReplicaElections known = elections;
        if (known != null) {
            known.stepDownWithout(voter);
        }
    }

    /** Tells which voters the group has now; they are watched, and stand for election in an order agreed on. */
    public void votersChanged(Collection<PeerId> voters) {
        Node own = node;
        if (own != null && voters.contains(own.getNodeId().getPeerId())) {
            ElectionTimers.start(own);
        }
        ReplicaElections known = elections;
        if (known != null) {
            known.onVoters(voters);
        }
    }

    /** A voter would not vote for this node. */
    void voteRefused() {
        ReplicaElections known = elections;
        if (known != null) {
            known.voteRefused();
        }
    }

    /** Tells the transport that the node is about to be shut down. */
    public void stopping(Node node) {
        transport.groupStopping(node.getGroupId());
    }

    @Override
    public void setRaftOptions(RaftOptions raftOptions) {
        if (quiet) {
            raftOptions.setElectionHeartbeatFactor(QUIET_HEARTBEATS_PER_TIMEOUT);
        }
        super.setRaftOptions(raftOptions);
    }

    /**
     * Hands leadership over to another replica. JRaft lets nobody lead for up to an election timeout while that one catches up:
     * during the request the timeout is a second, whatever it is else.
     */
    public synchronized Status transfer(Node node, PeerId successor) {
        ReplicaElections known = elections;
        if (known != null) {
            known.handsOverTo(successor, TRANSFER_TIMEOUT_MILLIS);
        }
        transferring = Thread.currentThread();
        try {
            return node.transferLeadershipTo(successor);
        } finally {
            transferring = null;
        }
    }

    /**
     * Tells {@code successor} to start an election once it has the log up to {@code lastIndex}. Unlike {@link #transfer} it also
     * works before this leader has applied its first entry, but it does not stop proposals.
     */
    public boolean requestElection(PeerId successor, long lastIndex) {
        ReplicatorGroup group = replicators;
        return group != null && group.transferLeadershipTo(successor, lastIndex);
    }

    @Override
    public int getElectionTimeoutMs() {
        if (transferring == Thread.currentThread()) {
            return TRANSFER_TIMEOUT_MILLIS;
        }
        Node own = node;
        if (own != null) {
            PreVotes.endEndlessLease(own); // JRaft asks here at each check of the lease, with either kind of timers
        }
        if (!quiet) {
            return super.getElectionTimeoutMs();
        }
        ReplicaElections known = elections;
        if (known == null) {
            return QUIET_ELECTION_TIMEOUT_MILLIS;
        }
        if (known.isLeader()) {
            return QUIET_LEADERS_PATIENCE_MILLIS;
        }
        return known.isLeaderLeaseVoid() ? 0 : QUIET_ELECTION_TIMEOUT_MILLIS;
    }

    @Override
    public int getLeaderLeaseTimeoutMs() {
        if (!quiet) {
            return super.getLeaderLeaseTimeoutMs();
        }
        ReplicaElections known = elections;
        return known != null && known.isSteppingDown()
                ? NO_LEASE
                : QUIET_ELECTION_TIMEOUT_MILLIS * getLeaderLeaseTimeRatio() / 100;
    }
}
