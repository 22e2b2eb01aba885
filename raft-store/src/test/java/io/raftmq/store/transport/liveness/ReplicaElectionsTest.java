package io.raftmq.store.transport.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.timer.Timer;
import io.raftmq.store.transport.net.NodeAddress;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReplicaElectionsTest {
    private static final PeerId SELF = new PeerId("127.0.0.1", 9701);
    private static final PeerId OTHER = new PeerId("127.0.0.1", 9702);
    private static final PeerId THIRD = new PeerId("127.0.0.1", 9703);

    private static final long LAST_INDEX = 448;

    private final List<String> shown = new ArrayList<>();
    private final Set<NodeAddress> suspects = new HashSet<>();
    private final Set<NodeAddress> unheard = new HashSet<>();
    private State state = State.STATE_FOLLOWER;
    private Quorum quorum = Quorum.of(List.of(SELF, OTHER, THIRD));
    private int replicas;
    private long slackNanos;
    private long now;

    @Test
    void aLeaderShowsItselfToWhoAsksForItsVote() {
        assertThat(replica(State.STATE_LEADER).onVoteAsked(OTHER.toString(), true))
                .as("it stays")
                .isTrue();
        assertThat(shown).containsExactly(OTHER.toString());
    }

    @Test
    void aLeaderNeedsBothHalvesOfAJointConfiguration() {
        ReplicaElections leader = replica(State.STATE_LEADER);
        suspects.add(ReplicaElections.addressOf(THIRD));
        assertThat(leader.seemsHopeless()).isFalse();

        quorum = new Quorum(List.of(SELF, OTHER), List.of(SELF, THIRD));
        assertThat(leader.seemsHopeless()).isTrue();
        quorum = Quorum.of(List.of(OTHER, THIRD));
        assertThat(leader.seemsHopeless()).as("it does not count itself").isTrue();
    }

    @Test
    void aFollowerOwesNothingToALeaderThatAsksForVotes() {
        ReplicaElections follower = replica(State.STATE_FOLLOWER);
        assertThat(follower.isLeaderLeaseVoid()).isFalse();
        follower.onVoteAsked(OTHER.toString(), true);
        assertThat(follower.isLeaderLeaseVoid()).isTrue();
        follower.onLeaderHeard();
        assertThat(follower.isLeaderLeaseVoid()).isFalse();
        assertThat(shown).isEmpty();
    }

    @Test
    void aCandidateWithAnEntryOfALaterTermVoidsTheLease() {
        ReplicaElections follower = replica(State.STATE_FOLLOWER);
        follower.onLeaderHeard(3);
        follower.onPreVoteAsked(4, 1);
        assertThat(follower.isLeaderLeaseVoid()).isTrue();
    }

    @Test
    void aLongerLogOfTheLeadersTermVoidsTheLeaseOnlyAfterSilence() {
        ReplicaElections follower = replica(State.STATE_FOLLOWER);
        follower.onLeaderHeard(3);
        follower.onPreVoteAsked(3, LAST_INDEX + 1);
        assertThat(follower.isLeaderLeaseVoid())
                .as("the entry may be in flight")
                .isFalse();
        now += TimeUnit.SECONDS.toNanos(3);
        follower.onPreVoteAsked(3, LAST_INDEX);
        follower.onPreVoteAsked(2, LAST_INDEX + 1);
        assertThat(follower.isLeaderLeaseVoid())
                .as("stale replicas ask in vain")
                .isFalse();
        follower.onPreVoteAsked(3, LAST_INDEX + 1);
        assertThat(follower.isLeaderLeaseVoid()).isTrue();
    }

    @Test
    void aLeaderThatIsNoVoterLosesItsLeaseAfterSilence() {
        ReplicaElections follower = replica(State.STATE_FOLLOWER);
        follower.onVoters(List.of(SELF, THIRD));
        assertThat(follower.isLeaderLeaseVoid())
                .as("it is committing its removal")
                .isFalse();
        now += TimeUnit.SECONDS.toNanos(3);
        assertThat(follower.isLeaderLeaseVoid()).isTrue();
    }

    @Test
    void anAttemptIsLostOnceAMajorityIsOutOfReach() {
        ReplicaElections candidate = replica(State.STATE_FOLLOWER);
        candidate.attemptBegins(0, 100);
        candidate.voteRefused();
        assertThat(candidate.isRefused()).isFalse();
        candidate.voteRefused();
        assertThat(candidate.isRefused()).isTrue();

        candidate.attemptBegins(0, 100);
        assertThat(candidate.isRefused()).isFalse();
    }

    @Test
    void nobodyStandsAgainstWhoCollectsVotes() {
        ReplicaElections voter = replica(State.STATE_FOLLOWER);
        voter.planAttempt(0);
        assertThat(voter.isSettled()).isFalse();
        voter.onVoteAsked(THIRD.toString(), true);
        assertThat(voter.isSettled()).as("it only sounds the voters out").isFalse();
        voter.onVoteAsked(THIRD.toString(), false);
        assertThat(voter.isSettled()).isTrue();
        voter.attemptBegins(now, 100);
        now += TimeUnit.MILLISECONDS.toNanos(599);
        assertThat(voter.mayAttempt(now)).isFalse();
        now += TimeUnit.MILLISECONDS.toNanos(1);
        assertThat(voter.mayAttempt(now)).as("the candidate has failed").isTrue();
        voter.onVoteAsked(THIRD.toString(), false);
        assertThat(voter.mayAttempt(now))
                .as("it asks again, and others have their time")
                .isTrue();
        voter.onLeaderHeard();
        voter.onVoteAsked(THIRD.toString(), false);
        assertThat(voter.mayAttempt(now)).isFalse();
        suspects.add(ReplicaElections.addressOf(THIRD));
        assertThat(voter.mayAttempt(now)).as("the candidate is dead").isTrue();
    }

    @Test
    void aCandidateGetsLongerOnANodeWithManyReplicas() {
        replicas = 5_000;
        ReplicaElections voter = replica(State.STATE_FOLLOWER);
        voter.onVoteAsked(THIRD.toString(), false);
        now += TimeUnit.MILLISECONDS.toNanos(5_999);
        assertThat(voter.mayAttempt(now)).isFalse();
        now += TimeUnit.MILLISECONDS.toNanos(1);
        assertThat(voter.mayAttempt(now)).isTrue();
    }

    @Test
    void aCandidateGetsLongerUnderOverload() {
        slackNanos = TimeUnit.SECONDS.toNanos(3);
        ReplicaElections voter = replica(State.STATE_FOLLOWER);
        voter.onVoteAsked(THIRD.toString(), false);
        now += TimeUnit.MILLISECONDS.toNanos(3_599);
        assertThat(voter.mayAttempt(now)).isFalse();
        now += TimeUnit.MILLISECONDS.toNanos(1);
        assertThat(voter.mayAttempt(now)).isTrue();
    }

    @Test
    void whoHasMoreThanACandidateGoesBeforeIt() {
        ReplicaElections voter = replica(State.STATE_FOLLOWER);
        assertThat(voter.findsItselfAheadOf(LAST_INDEX - 1))
                .as("others can elect the candidate")
                .isFalse();
        suspects.add(ReplicaElections.addressOf(OTHER));
        assertThat(voter.findsItselfAheadOf(LAST_INDEX)).isFalse();
        assertThat(voter.isAhead()).isFalse();
        assertThat(voter.findsItselfAheadOf(LAST_INDEX - 1)).isTrue();
        assertThat(voter.findsItselfAheadOf(LAST_INDEX - 1))
                .as("it knows already")
                .isFalse();
        assertThat(voter.isAhead()).isTrue();
        voter.onLeaderHeard();
        assertThat(voter.isAhead()).isFalse();
        voter.findsItselfAheadOf(LAST_INDEX - 1);
        voter.leaderIsWell(now, ReplicaElections.addressOf(OTHER));
        assertThat(voter.isAhead()).isFalse();
    }

    @Test
    void theLineIsKeptWhenALeaderIsLostSoonAfterItsElection() {
        ReplicaElections second = replica(State.STATE_FOLLOWER);
        assertThat(second.planAttempt(1).delayMillis()).as("it just started").isEqualTo(100);
        assertThat(second.planAttempt(1).delayMillis()).as("it tries again").isZero();
        second.attemptBegins(now, 100);
        assertThat(second.mayAttempt(now)).isFalse();
        second.onLeaderHeard();
        assertThat(second.mayAttempt(now)).as("that was another election").isTrue();
        assertThat(second.planAttempt(1).delayMillis()).isEqualTo(600);
        assertThat(second.planAttempt(1).delayMillis()).isZero();
    }

    @Test
    void aLeaderThatHandsOverStandsNotAgainstItsSuccessor() {
        ReplicaElections leader = replica(State.STATE_LEADER);
        leader.handsOverTo(OTHER, 1_000);
        state = State.STATE_FOLLOWER;
        now += TimeUnit.MILLISECONDS.toNanos(1_599);
        assertThat(leader.mayAttempt(now)).as("the successor collects votes").isFalse();
        now += TimeUnit.MILLISECONDS.toNanos(1);
        assertThat(leader.mayAttempt(now)).as("the successor has failed").isTrue();

        leader.handsOverTo(OTHER, 1_000);
        suspects.add(ReplicaElections.addressOf(OTHER));
        assertThat(leader.mayAttempt(now)).as("the successor is dead").isTrue();
    }

    @Test
    void aLeaderWaitsForASuccessorWhoseRequestsDoNotReachIt() {
        ReplicaElections leader = replica(State.STATE_LEADER);
        unheard.add(ReplicaElections.addressOf(OTHER));
        leader.handsOverTo(OTHER, 1_000);
        state = State.STATE_FOLLOWER;
        assertThat(leader.mayAttempt(now)).as("the successor still responds").isFalse();
        suspects.add(ReplicaElections.addressOf(OTHER));
        assertThat(leader.mayAttempt(now)).as("the successor is dead").isTrue();
    }

    @Test
    void aLeaderStopsWaitingForASuccessorWhoseLinkBreaksDuringTheTransfer() {
        ReplicaElections leader = replica(State.STATE_LEADER);
        leader.handsOverTo(OTHER, 1_000);
        state = State.STATE_FOLLOWER;
        assertThat(leader.mayAttempt(now)).isFalse();
        unheard.add(ReplicaElections.addressOf(OTHER));
        assertThat(leader.mayAttempt(now)).isTrue();
    }

    @Test
    void whoIsAskedForItsVoteJustBeforeItStandsStandsNot() {
        Timer election =
                FirableTimers.wrap(FirableTimers.ELECTION + new NodeId("g1-0", SELF), new FirableTimerTest.HandTimer());
        try {
            AtomicInteger elections = new AtomicInteger();
            election.newTimeout(timeout -> elections.incrementAndGet(), 1, TimeUnit.HOURS);
            ReplicaElections voter = replica(State.STATE_FOLLOWER);
            voter.onVoteAsked(OTHER.toString(), false);
            assertThat(voter.isLeaderLeaseVoid()).isTrue();
            voter.standForElection();
            assertThat(elections).hasValue(0);
            now += TimeUnit.MILLISECONDS.toNanos(600);
            voter.standForElection();
            assertThat(elections).hasValue(1);
        } finally {
            election.stop();
        }
    }

    @Test
    void aFollowerOwesNothingToALeaderWhoseHeartbeatsStayAway() {
        ReplicaElections follower = replica(State.STATE_FOLLOWER);
        now += TimeUnit.SECONDS.toNanos(60);
        assertThat(follower.isLeaderLeaseVoid()).isFalse();
        follower.onLeaderHeard();
        now += TimeUnit.SECONDS.toNanos(79);
        assertThat(follower.isLeaderLeaseVoid()).isFalse();
        now += TimeUnit.SECONDS.toNanos(2);
        assertThat(follower.isLeaderLeaseVoid()).isTrue();
    }

    @Test
    void aFollowerThatIsWellIsLookedAtSeldomButOftenAfterSomebodyStoodForElection() {
        ReplicaElections follower = replica(State.STATE_FOLLOWER);
        now += TimeUnit.MINUTES.toNanos(1);
        assertThat(follower.seemsUnwell(true)).as("its leader is not known yet").isTrue();
        follower.leaderIsWell(now, ReplicaElections.addressOf(OTHER));
        assertThat(follower.seemsUnwell(true)).isFalse();
        now += TimeUnit.SECONDS.toNanos(9);
        assertThat(follower.needsLook(now)).isFalse();
        follower.onVoteAsked(THIRD.toString(), true);
        assertThat(follower.needsLook(now)).as("the candidate has its time").isFalse();
        now += TimeUnit.SECONDS.toNanos(1);
        follower.onVoteAsked(THIRD.toString(), true);
        assertThat(follower.needsLook(now)).isTrue();
        assertThat(follower.seemsUnwell(true)).as("its leader is another").isFalse();
        follower.onVoteAsked(OTHER.toString(), true);
        assertThat(follower.seemsUnwell(true)).isTrue();
    }

    @Test
    void whoLeadsNoMoreIsLookedAtAtOnce() {
        ReplicaElections replica = replica(State.STATE_FOLLOWER);
        replica.leaderIsWell(now, ReplicaElections.addressOf(OTHER));
        assertThat(replica.needsLook(now)).isFalse();
        state = State.STATE_LEADER;
        assertThat(replica.seemsUnwell(true)).isFalse();
        state = State.STATE_FOLLOWER;
        assertThat(replica.needsLook(now)).isTrue();
    }

    @Test
    void aHeadStartHoldsWhileItsNodeLivesAndForThreeSeconds() {
        ReplicaElections voter = replica(State.STATE_FOLLOWER);
        voter.giveHeadStart(THIRD, () -> 0);
        assertThat(voter.mayAttempt(now)).isFalse();

        suspects.add(ReplicaElections.addressOf(THIRD));
        assertThat(voter.mayAttempt(now)).isTrue();
        suspects.clear();
        now += TimeUnit.SECONDS.toNanos(3) - 1;
        assertThat(voter.mayAttempt(now)).isFalse();
        now++;
        assertThat(voter.mayAttempt(now)).isTrue();
    }

    @Test
    void aHeadStartGrowsWithTheReplicasThatStartMeanwhileButHasAnEnd() {
        AtomicLong started = new AtomicLong();
        ReplicaElections voter = replica(State.STATE_FOLLOWER);
        voter.giveHeadStart(THIRD, started::get);

        started.set(1_000);
        now += TimeUnit.SECONDS.toNanos(12);
        assertThat(voter.mayAttempt(now)).isFalse();
        started.set(1_000_000);
        now += TimeUnit.SECONDS.toNanos(18);
        assertThat(voter.mayAttempt(now)).isTrue();
    }

    @Test
    void aHeadStartIsForTheFirstElectionOnly() {
        ReplicaElections voter = replica(State.STATE_FOLLOWER);
        voter.giveHeadStart(THIRD, () -> 0);
        voter.onLeaderHeard();

        assertThat(voter.mayAttempt(now)).isTrue();
    }

    private ReplicaElections replica(State first) {
        state = first;
        Node node = (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(),
                new Class<?>[] {Node.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getGroupId" -> "g1-0";
                    case "getNodeId" -> new NodeId("g1-0", SELF);
                    case "getNodeState" -> state;
                    case "getLeaderId" -> OTHER;
                    case "getLastLogIndex" -> LAST_INDEX;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        return new ReplicaElections(
                node,
                () -> quorum,
                suspects::contains,
                peer -> suspects.contains(peer) || unheard.contains(peer),
                shown::add,
                new TimeoutScale(() -> replicas, () -> slackNanos),
                () -> now);
    }
}
