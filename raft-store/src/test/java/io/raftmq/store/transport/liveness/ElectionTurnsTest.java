package io.raftmq.store.transport.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionTurnsTest {
    private int replicas;
    private long slackNanos;
    private final ElectionTurns turns = new ElectionTurns(new TimeoutScale(() -> replicas, () -> slackNanos));
    private final List<Replica> stood = new ArrayList<>();
    private final List<Replica> spared = new ArrayList<>();

    private final class Replica implements ElectionTurns.Candidate {
        private boolean settled;
        private boolean askingForVotes;
        private boolean refused;
        private boolean busy;

        @Override
        public boolean isBusy() {
            return busy;
        }

        @Override
        public boolean isSettled() {
            return settled;
        }

        @Override
        public boolean isAskingForVotes() {
            return askingForVotes;
        }

        @Override
        public boolean isRefused() {
            return refused;
        }

        @Override
        public void turnComes(boolean needed) {
            (needed ? stood : spared).add(this);
        }
    }

    private List<Replica> ask(int count, int rank) {
        return ask(count, rank, false);
    }

    private List<Replica> ask(int count, int rank, boolean busy) {
        List<Replica> replicas = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Replica replica = new Replica();
            replica.busy = busy;
            turns.ask(replica, rank);
            replicas.add(replica);
        }
        return replicas;
    }

    @Test
    void aBusyGroupWaitsNeitherForQueuedNorForRunningElectionsOfIdleOnes() {
        ask(1_000, 0);
        turns.pass(0);
        stood.clear();
        List<Replica> busy = ask(3, 1, true);
        turns.pass(1);
        assertThat(stood).isEqualTo(busy);
    }

    @Test
    void aGroupThatBecomesBusyLeavesTheIdleQueue() {
        Replica last = ask(1_000, 0).get(999);
        turns.pass(0);
        stood.clear();
        last.busy = true;
        turns.promote();
        turns.pass(1);
        assertThat(stood).containsExactly(last);
        for (long now = 0; turns.isAnyoneWaiting(); now += ElectionTurns.LONGEST_NANOS) {
            turns.pass(now);
        }
        assertThat(stood).doesNotHaveDuplicates();
    }

    @Test
    void idleGroupsAreElectedWhileBusyOnesKeepComing() {
        replicas = 5_000;
        List<Replica> idle = ask(10 * ElectionTurns.RESERVED, 1);
        for (int round = 0; round < 10; round++) {
            ask(2 * ElectionTurns.AT_ONCE, 0, true);
            turns.pass(round);
            stood.forEach(replica -> replica.settled = true);
        }
        assertThat(stood).containsAll(idle);
    }

    @Test
    void manyIdleGroupsYieldUntilTheBusyOnesHaveRecovered() {
        replicas = 5_000;
        ask(1_000, 0);
        Replica busy = ask(1, 0, true).get(0);
        turns.pass(0);
        busy.settled = true;
        turns.pass(ElectionTurns.RECOVERY_NANOS - 1);
        assertThat(stood).hasSize(1 + ElectionTurns.RESERVED);
        turns.pass(ElectionTurns.RECOVERY_NANOS);
        assertThat(stood).hasSize(1 + ElectionTurns.AT_ONCE);
    }

    @Test
    void aSmallNodeLeavesNoTurnUnused() {
        ask(ElectionTurns.AT_ONCE, 0);
        ask(1, 0, true);
        turns.pass(0);
        assertThat(stood).hasSize(ElectionTurns.AT_ONCE);
    }

    @Test
    void aFewStandAtATimeAndTheNextWhenTheyHaveALeader() {
        List<Replica> all = ask(1_000, 0);
        turns.pass(0);
        assertThat(stood).isEqualTo(all.subList(0, ElectionTurns.AT_ONCE));
        assertThat(turns.isAnyoneWaiting()).isTrue();

        all.subList(0, 10).forEach(replica -> replica.settled = true);
        turns.pass(1);
        assertThat(stood).isEqualTo(all.subList(0, ElectionTurns.AT_ONCE + 10));
    }

    @Test
    void whoIsFirstInItsGroupGoesBeforeWhoIsNext() {
        List<Replica> next = ask(50, 1);
        List<Replica> first = ask(ElectionTurns.AT_ONCE, 0);
        turns.pass(0);
        assertThat(stood).isEqualTo(first);

        next.forEach(replica -> replica.settled = true);
        first.forEach(replica -> replica.settled = true);
        turns.pass(1);
        assertThat(spared).isEqualTo(next);
        assertThat(turns.isAnyoneWaiting()).isFalse();
    }

    @Test
    void aCandidateWhoseVoteTimedOutKeepsItsTurnWhileItTriesAgain() {
        List<Replica> slow = ask(ElectionTurns.AT_ONCE, 0);
        ask(1, 0);
        turns.pass(0);
        slow.forEach(replica -> replica.askingForVotes = true);
        turns.pass(1);
        slow.forEach(replica -> replica.askingForVotes = false);
        turns.pass(ElectionTurns.LONGEST_NANOS - 1);
        assertThat(stood).isEqualTo(slow);
        turns.pass(ElectionTurns.LONGEST_NANOS);
        assertThat(turns.isAnyoneWaiting()).isFalse();
    }

    @Test
    void slowResponsesAdmitNoMoreCandidatesOnANodeWithManyReplicas() {
        replicas = 5_000;
        List<Replica> slow = ask(ElectionTurns.AT_ONCE, 0);
        ask(1, 0);
        turns.pass(0);
        turns.pass(10 * ElectionTurns.ANSWERED_NANOS - 1);
        slow.forEach(replica -> replica.askingForVotes = true);
        turns.pass(10 * ElectionTurns.LONGEST_NANOS - 1);
        assertThat(stood).isEqualTo(slow);
        turns.pass(10 * ElectionTurns.LONGEST_NANOS);
        assertThat(turns.isAnyoneWaiting()).isFalse();
    }

    @Test
    void slowResponsesAdmitNoMoreCandidatesUnderOverload() {
        slackNanos = 4 * ElectionTurns.ANSWERED_NANOS;
        List<Replica> slow = ask(ElectionTurns.AT_ONCE, 0);
        ask(1, 0);
        turns.pass(0);
        turns.pass(5 * ElectionTurns.ANSWERED_NANOS - 1);
        assertThat(stood).isEqualTo(slow);
        turns.pass(5 * ElectionTurns.ANSWERED_NANOS);
        assertThat(turns.isAnyoneWaiting()).isFalse();
    }

    @Test
    void candidatesThatAskAheadGoInReverseOrderWithinTheirPlace() {
        Replica ordinary = ask(1, 1).get(0);
        Replica earlier = new Replica();
        Replica later = new Replica();
        turns.askAhead(earlier, 1);
        turns.askAhead(later, 1);
        Replica first = ask(1, 0).get(0);
        turns.pass(0);
        assertThat(stood).containsExactly(first, later, earlier, ordinary);
    }

    @Test
    void whoIsRefusedMakesRoomAtOnce() {
        List<Replica> refused = ask(ElectionTurns.AT_ONCE, 0);
        List<Replica> next = ask(1, 1);
        turns.pass(0);
        assertThat(stood).isEqualTo(refused);

        refused.get(3).refused = true;
        turns.pass(1);
        assertThat(stood).endsWith(next.get(0));
        assertThat(turns.isAnyoneWaiting()).isFalse();
    }

    @Test
    void whoGetsNoAnswersMakesRoomSoonAndWhoCollectsVotesABitLater() {
        List<Replica> stuck = ask(ElectionTurns.AT_ONCE, 0);
        turns.pass(0);
        stuck.get(0).askingForVotes = true;
        ask(ElectionTurns.AT_ONCE, 0);

        turns.pass(ElectionTurns.ANSWERED_NANOS - 1);
        assertThat(stood).hasSize(ElectionTurns.AT_ONCE);
        turns.pass(ElectionTurns.ANSWERED_NANOS);
        assertThat(stood).hasSize(2 * ElectionTurns.AT_ONCE - 1);
        assertThat(turns.isAnyoneWaiting()).isTrue();
        turns.pass(ElectionTurns.LONGEST_NANOS);
        assertThat(turns.isAnyoneWaiting()).isFalse();
    }
}
