package io.raftmq.store.transport.liveness;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import io.raftmq.store.transport.net.NodeAddress;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One replica's leadership as its node's health bears on it: when its leader's lease is void, and how to make JRaft act
 * on that now instead of at its own long timers. Whatever is hastened here goes through JRaft's own pre-vote, vote and
 * step-down, so a wrong suspicion costs an election and never safety.
 */
public final class ReplicaElections {
    private static final long VOTE_MIN_MILLIS = 300;
    private static final long VOTE_MAX_MILLIS = 600;
    /** So long a candidate is given to collect its votes and show itself as the leader, before others stand against it. */
    private static final long COLLECTING_NANOS = TimeUnit.MILLISECONDS.toNanos(VOTE_MAX_MILLIS);
    /**
     * So long no heartbeat of the group came from a node that is well: its replica there may be stuck. JRaft waits 45 s for
     * an answer, and 30 s more with the next.
     */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(80);
    /** After this much silence, a sign that the leader has stepped down is believed. */
    private static final long DOUBT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** JRaft's own timer has nothing left to find: it need not be run for thousands of groups each minute. */
    private static final long ELECTION_MIN_MILLIS = TimeUnit.HOURS.toMillis(1);

    private static final long ELECTION_MAX_MILLIS = TimeUnit.HOURS.toMillis(2);
    /** How often a follower of a leader that is well is looked at, if nobody stands for election. */
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** How long it is looked at more often once somebody did. */
    private static final long UNREST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long UNREST_REVIEW_NANOS = TimeUnit.SECONDS.toNanos(1);

    final String group;
    private final Activity activity;
    private final Node node;
    private final Supplier<Quorum> quorum;
    private final Predicate<NodeAddress> isSuspect;
    private final Predicate<NodeAddress> isMute;
    private final Consumer<String> showLeader;
    private final @Nullable FirableTimer election;
    private final @Nullable FirableTimer stepDown;
    private final AtomicBoolean underReview = new AtomicBoolean();
    private volatile Set<NodeAddress> voters;
    private volatile boolean steppingDown;
    private volatile boolean stopped;
    private volatile boolean renounced;
    /** Touched only under review, by one thread at a time. */
    private final Attempts attempts = new Attempts();

    private volatile @Nullable NodeAddress wellLeader;
    /** Since a leader was last seen to be well. */
    private volatile boolean hasLed;

    private final TimeoutScale scale;
    private final LongSupplier clock;
    private volatile long lastWellNanos;
    /** Who asked for this replica's vote since a leader was heard, or was handed the lead by this one, and when. */
    private volatile @Nullable NodeAddress collector;

    /** The collector's requests did not reach this node even before the transfer, so their absence says nothing about it. */
    private volatile boolean collectorWasMute;

    private volatile long askedNanos;
    /** Since a leader was heard, one that needs this replica's vote asked for it, and has fewer entries. */
    private volatile boolean ahead;

    /** When somebody stood for election, after a while in which nobody did. */
    private volatile long unrestNanos;

    private volatile long leaderHeardNanos;
    /** What {@link #leaderHeardNanos} was at the last pre-vote request. */
    private volatile long heardBeforePreVoteNanos;
    /** The highest term in which a leader was heard. */
    private volatile long leaderTerm;

    private volatile long nextAttemptNanos;
    /** An attempt is planned or waits for its turn. */
    private volatile boolean attemptAhead;
    /** Since the attempt was planned no leader has been heard. */
    private volatile boolean leaderless;
    /** Since the last attempt was planned, or the replica started, a leader has been heard. */
    private volatile boolean led;
    /** Voters that said, or whose silence says, that they would not vote for the last attempt. */
    private final AtomicInteger refusals = new AtomicInteger();

    /** Who is to lead a new group, until any leader is heard. */
    private volatile @Nullable HeadStart firstLeader;

    /** @param clock monotonic, ns */
    ReplicaElections(
            Node node,
            Supplier<Quorum> quorum,
            Predicate<NodeAddress> isSuspect,
            Predicate<NodeAddress> isMute,
            Consumer<String> showLeader,
            TimeoutScale scale,
            LongSupplier clock) {
        this.scale = scale;
        this.clock = clock;
        this.lastWellNanos = clock.getAsLong();
        this.unrestNanos = lastWellNanos - UNREST_NANOS;
        this.leaderHeardNanos = lastWellNanos;
        this.nextAttemptNanos = lastWellNanos;
        this.group = node.getGroupId();
        this.activity = new Activity(clock);
        this.node = node;
        this.isSuspect = isSuspect;
        this.isMute = isMute;
        this.showLeader = showLeader;
        this.quorum = quorum;
        this.voters = addresses(quorum.get().members());
        String name = node.getNodeId().toString();
        this.election = FirableTimers.find(FirableTimers.ELECTION + name);
        this.stepDown = FirableTimers.find(FirableTimers.STEP_DOWN + name);
        useDelays(election, ELECTION_MIN_MILLIS, ELECTION_MAX_MILLIS, TimeoutScale.NONE);
        FirableTimer vote = FirableTimers.find(FirableTimers.VOTE + name);
        useDelays(vote, VOTE_MIN_MILLIS, VOTE_MAX_MILLIS, scale);
        if (vote != null) {
            // A candidate stores its own vote under the group's lock, and asks for the others afterwards.
            // On a slow disk its time would always be over by then.
            vote.restartIfLate(node::getLeaderId);
        }
    }

    private static void useDelays(@Nullable FirableTimer timer, long minMillis, long maxMillis, TimeoutScale scale) {
        if (timer != null) {
            // The spread grows with the slack, or slow candidates would split the vote again.
            timer.useDelays(() -> {
                long slack = scale.slackMillis();
                return slack
                        + ThreadLocalRandom.current()
                                .nextLong(scale.forReplicas(minMillis), scale.forReplicas(maxMillis) + slack / 2);
            });
        }
    }

    public Activity activity() {
        return activity;
    }

    static NodeAddress addressOf(PeerId peer) {
        return new NodeAddress(peer.getIp(), peer.getPort());
    }

    private static Set<NodeAddress> addresses(Collection<PeerId> peers) {
        return Set.copyOf(peers.stream().map(ReplicaElections::addressOf).toList());
    }

    /** The group is new. Any other first leader would have to hand it over to {@code preferred}, which is a second election. */
    void giveHeadStart(PeerId preferred, LongSupplier startedSince) {
        firstLeader = new HeadStart(addressOf(preferred), clock.getAsLong(), startedSince);
    }

    /** Who alone stands for election now; null if nobody had a head start, or it is over, or its node seems dead. */
    @Nullable
    NodeAddress headStart() {
        HeadStart first = firstLeader;
        return first != null && first.lasts(clock.getAsLong()) && !isMute.test(first.leader()) ? first.leader() : null;
    }

    boolean waitsForFirstLeader() {
        NodeAddress first = headStart();
        return first != null && !first.equals(addressOf(node.getNodeId().getPeerId()));
    }

    /** The voters changed; only the order of candidates depends on it. */
    public void onVoters(Collection<PeerId> newVoters) {
        voters = addresses(newVoters);
    }

    /** The replica is about to be shut down: it takes part in no more elections. */
    void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped;
    }

    Set<NodeAddress> voters() {
        return voters;
    }

    /** For JRaft's election timeout: a follower owes nothing to a leader that seems dead or stuck, or to none. */
    public boolean isLeaderLeaseVoid() {
        if (node.getNodeState() != State.STATE_FOLLOWER) {
            return false;
        }
        NodeAddress leader = leader();
        return leader == null || renounced || isMute.test(leader) || isSilent(clock.getAsLong()) || wasRemoved(leader);
    }

    /** A leader that removes itself never stands again, so its followers are not told if its handover is lost. */
    private boolean wasRemoved(NodeAddress leader) {
        Set<NodeAddress> all = voters;
        return !all.isEmpty() && !all.contains(leader) && isInDoubt();
    }

    private boolean isInDoubt() {
        return clock.getAsLong() - leaderHeardNanos
                > DOUBT_NANOS + scale.slackNanos().getAsLong();
    }

    /**
     * A replica whose log ends with this entry asks for a pre-vote. The leader that this replica follows is gone if there was a
     * later one, or if it has stopped sending its own entries. Its node may be well all the same.
     */
    void onPreVoteAsked(long lastTerm, long lastIndex) {
        long term = leaderTerm;
        if (!isLeader()
                && (lastTerm > term || (lastTerm == term && isInDoubt() && lastIndex > node.getLastLogIndex()))) {
            renounced = true;
        }
    }

    /**
     * A leader that gets a pre-vote request shows itself to the candidate. So a second request, with no word from the leader in between,
     * means that the candidate cannot reach it, or that it is gone. Only the leader's node can tell which.
     */
    void checkLeaderIfAskedAgain(BiConsumer<PeerId, Runnable> check) {
        long heard = leaderHeardNanos;
        boolean again = heardBeforePreVoteNanos == heard;
        heardBeforePreVoteNanos = heard;
        PeerId leader = again && !isLeader() && !isLeaderLeaseVoid() ? node.getLeaderId() : null;
        if (leader != null) {
            check.accept(leader, () -> {
                if (leaderHeardNanos == heard) {
                    renounced = true;
                }
            });
        }
    }

    private boolean isSilent(long nowNanos) {
        return nowNanos - leaderHeardNanos > SILENCE_NANOS;
    }

    /**
     * {@code candidate} asks for this replica's vote. If that is the leader this replica believes in, it has stepped down
     * on a node that lives on; without this its followers would wait for it until the long election timeout. If this replica
     * leads, the candidate has lost sight of it, and would know no leader until the next of the rare heartbeats.
     *
     * @param preVote whether it only asks if it would get the vote
     * @return whether this replica leads, and means to stay
     */
    boolean onVoteAsked(String candidate, boolean preVote) {
        long now = clock.getAsLong();
        noteUnrest(now);
        PeerId asking = new PeerId();
        if (!preVote && asking.parse(candidate)) {
            noteCollector(addressOf(asking), now);
        }
        if (isLeader()) {
            showLeader.accept(candidate);
            return !seemsHopeless();
        }
        PeerId leader = node.getLeaderId();
        if (leader != null && leader.toString().equals(candidate)) {
            renounced = true;
        }
        return false;
    }

    /**
     * Another asks for votes, not only whether it would get them. After its time the others have as much, so that one who cannot win
     * does not keep them out by asking again.
     */
    private void noteCollector(NodeAddress candidate, long nowNanos) {
        if (collector == null || nowNanos - askedNanos >= 2 * scale.ofNanos(COLLECTING_NANOS)) {
            askedNanos = nowNanos;
            collectorWasMute = false;
            collector = candidate;
        }
    }

    /**
     * Another sounds the voters out, whose log ends at {@code lastIndex}.
     *
     * @return whether this is the first, since there was a leader, that cannot win: it has fewer entries than this replica, and too
     *     few others live to elect it. So it is not worth waiting for
     */
    boolean findsItselfAheadOf(long lastIndex) {
        if (ahead || isMajorityAliveWithoutThis() || node.getLastLogIndex() <= lastIndex) {
            return false;
        }
        ahead = true;
        return true;
    }

    boolean isAhead() {
        return ahead;
    }

    /**
     * This leader is about to ask {@code successor} to take over. It steps down when that one answers, which may be before it is asked
     * for its vote, and must not stand against it then.
     *
     * @param withinMillis how long the successor may take until it asks for votes
     */
    public void handsOverTo(PeerId successor, long withinMillis) {
        askedNanos = clock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(withinMillis);
        collectorWasMute = isMute.test(addressOf(successor));
        collector = addressOf(successor);
    }

    /** Whether another collects votes, as far as this replica knows. */
    private boolean isAnotherCollecting() {
        NodeAddress candidate = collector;
        return candidate != null
                && clock.getAsLong() - askedNanos < scale.ofNanos(COLLECTING_NANOS)
                && !(collectorWasMute ? isSuspect : isMute).test(candidate);
    }

    private void noteUnrest(long nowNanos) {
        if (nowNanos - unrestNanos >= UNREST_NANOS) {
            unrestNanos = nowNanos;
        }
    }

    /** The leader of {@code term} sent entries or a heartbeat. */
    void onLeaderHeard(long term) {
        if (term > leaderTerm) {
            leaderTerm = term;
        }
        onLeaderHeard();
    }

    /** A leader sent entries or a heartbeat. */
    void onLeaderHeard() {
        leaderHeardNanos = clock.getAsLong();
        if (collector != null) {
            collector = null;
        }
        if (firstLeader != null) {
            firstLeader = null;
        }
        if (renounced) {
            renounced = false;
        }
        if (ahead) {
            ahead = false;
        }
        if (leaderless) {
            leaderless = false;
        }
        if (!led) {
            led = true;
        }
    }

    /** For JRaft's leader lease: this leader must count its followers as dead. */
    public boolean isSteppingDown() {
        return steppingDown;
    }

    /** The leader's node, or null; waits for the group's lock. */
    @Nullable
    NodeAddress leader() {
        PeerId leader = node.getLeaderId();
        return leader == null ? null : addressOf(leader);
    }

    public boolean isLeader() {
        return node.getNodeState() == State.STATE_LEADER;
    }

    boolean isCandidate() {
        return node.getNodeState() == State.STATE_CANDIDATE;
    }

    /** Whether the attempt that was planned last is needless by now, as far as can be told without the group's lock. */
    boolean isSettled() {
        return stopped || !leaderless || isLeader() || isAnotherCollecting();
    }

    /**
     * A voter that was asked whether it would vote for this replica says no, or has no such group yet, or is not there. The
     * vote itself does not count: who has begun to collect votes keeps its turn.
     */
    public void voteRefused() {
        refusals.incrementAndGet();
    }

    /** Whether a majority is out of reach for the last attempt; not certain while the voters change. */
    boolean isRefused() {
        int all = voters.size();
        return refusals.get() >= all - all / 2;
    }

    Quorum quorum() {
        return quorum.get();
    }

    /** Whether too few voters seem to be alive for a commit or an election. */
    boolean seemsHopeless() {
        return !quorum().isMetBy(this::seemsAlive);
    }

    /** @param voter host:port, JRaft's notation */
    public boolean needsForQuorum(String voter) {
        Predicate<PeerId> named = peer -> peer.toString().equals(voter);
        Quorum needed = quorum();
        return isLeader()
                && needed.members().stream().anyMatch(named)
                && !needed.isMetBy(named.negate().and(this::seemsAlive));
    }

    public void stepDownWithout(String voter) {
        stepDownIf(own -> needsForQuorum(voter));
    }

    private boolean isMajorityAliveWithoutThis() {
        PeerId self = node.getNodeId().getPeerId();
        return quorum().isMetBy(voter -> !voter.equals(self) && seemsAlive(voter));
    }

    private boolean seemsAlive(PeerId voter) {
        return !isSuspect.test(addressOf(voter));
    }

    /** Stands for election, and returns false if there is no reason any more. Blocks on the group's lock and log. */
    boolean standForElection() {
        return election != null && !stopped && isLeaderLeaseVoid() && !isAnotherCollecting() && election.fireNow();
    }

    void stepDownIf(Predicate<Node> condition) {
        if (!stopped && condition.test(node)) {
            stepDown();
        }
    }

    /** Steps down through JRaft's own check of dead nodes. Blocks on the group's lock. */
    void stepDown() {
        if (stepDown == null || stopped || !isLeader()) {
            return;
        }
        steppingDown = true;
        try {
            stepDown.fireNow();
        } finally {
            steppingDown = false;
        }
    }

    /** Whether it seems to need an election or a step down, as far as can be told without its lock; to be asked often. */
    boolean seemsUnwell(boolean anyPeerSuspect) {
        if (isLeader()) {
            hasLed = true;
            return anyPeerSuspect && seemsHopeless();
        }
        NodeAddress known = wellLeader;
        return !attemptAhead
                && !waitsForFirstLeader()
                && (known == null || renounced || (anyPeerSuspect && isMute.test(known)) || wasRemoved(known));
    }

    /** Whether it is time to look at a follower that seems well. Who has just begun to collect votes is given time to lead. */
    boolean needsLook(long nowNanos) {
        long unrest = nowNanos - unrestNanos;
        if (attemptAhead || isLeader() || unrest < COLLECTING_NANOS) {
            return false;
        }
        return hasLed || nowNanos - lastWellNanos > (unrest < UNREST_NANOS ? UNREST_REVIEW_NANOS : REVIEW_NANOS);
    }

    /** Only one review of a replica runs at a time; false if one does. */
    boolean beginReview() {
        return underReview.compareAndSet(false, true);
    }

    void endReview() {
        underReview.set(false);
    }

    boolean mayAttempt(long nowNanos) {
        // After a leader the first attempt waits for nothing that came before it.
        return !attemptAhead
                && (led || nowNanos - nextAttemptNanos >= 0)
                && !isAnotherCollecting()
                && !waitsForFirstLeader();
    }

    /** Plans the next attempt; there is no other until it has begun. */
    Attempts.Plan planAttempt(int rank) {
        if (led) {
            // It may not have been looked at since. Who takes its earlier attempts for vain ones keeps no line, and
            // splits the vote.
            attempts.leaderIsWell();
            led = false;
        }
        leaderless = true;
        attemptAhead = true;
        return attempts.plan(rank);
    }

    /** The planned attempt begins, or turned out to be needless. */
    void attemptBegins(long nowNanos, long retryMillis) {
        noteUnrest(nowNanos);
        refusals.set(0);
        nextAttemptNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(retryMillis);
        attemptAhead = false;
    }

    void leaderIsWell(long nowNanos, @Nullable NodeAddress leader) {
        wellLeader = leader;
        ahead = false;
        hasLed = false;
        lastWellNanos = nowNanos;
        nextAttemptNanos = nowNanos;
        attempts.leaderIsWell();
    }
}
