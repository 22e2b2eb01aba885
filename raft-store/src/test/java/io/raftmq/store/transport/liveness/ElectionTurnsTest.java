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
        List<Replica> replicas = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Replica replica = new Replica();
            turns.ask(replica, rank);
            replicas.add(replica);
        }
        return replicas;
    }

    @Test
    void aFewStandAtATimeAndTheNextWhenTheyHaveALeader() {
        List<Replica> all = ask(100, 0);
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
