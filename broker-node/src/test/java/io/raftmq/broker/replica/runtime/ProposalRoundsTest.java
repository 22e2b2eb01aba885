package io.raftmq.broker.replica.runtime;

import static io.raftmq.broker.replica.runtime.ProposalRounds.CONCURRENCY;
import static io.raftmq.broker.replica.runtime.ProposalRounds.MAX_LINGER_NANOS;
import static io.raftmq.broker.replica.runtime.ProposalRounds.MAX_WAIT_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.EventExecutor;
import io.raftmq.broker.replica.runtime.ProposalRounds.Member;
import io.raftmq.broker.replica.runtime.ProposalRounds.Round;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProposalRoundsTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final EventExecutor loop = channel.eventLoop();
    private final ProposalRounds rounds = new ProposalRounds();
    private final List<String> released = new ArrayList<>();
    private final Member a = round -> released.add("a");
    private final Member b = round -> released.add("b");

    @BeforeEach
    void freezeTime() {
        channel.freezeTime();
    }

    @Test
    void aFewSendersNeverWait() {
        for (int turn = 0; turn < 3; turn++) {
            List<Round> inFlight = new ArrayList<>();
            for (int sender = 1; sender < CONCURRENCY; sender++) {
                assertThat(rounds.admits(loop, a, 1)).isTrue();
                inFlight.add(rounds.proposed(loop, 1));
            }
            pass(500_000);
            inFlight.forEach(round -> round.cameBack(loop, 1));
        }
    }

    @Test
    void partitionsAreReleasedTogetherOnceTheAcknowledgedClientsHaveReturned() {
        Round round = rounds.proposed(loop, 8);
        assertThat(rounds.admits(loop, a, 1)).isFalse();
        pass(1_000_000);
        round.cameBack(loop, 8);
        assertThat(rounds.admits(loop, b, 3)).isFalse();
        assertThat(rounds.admits(loop, a, 3)).isFalse();
        assertThat(rounds.admits(loop, a, 3)).as("counted once").isFalse();
        assertThat(released).isEmpty();

        assertThat(rounds.admits(loop, b, 4)).isFalse();
        assertThat(released).containsExactly("a", "b");
        pass(MAX_WAIT_NANOS);
        assertThat(released).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"300000, 300000", "5000000, 2000000"})
    void theLingerFollowsTheRoundsDurationUpToALimit(long took, long lingers) {
        Round round = rounds.proposed(loop, 8);
        pass(took);
        round.cameBack(loop, 8);
        assertThat(rounds.admits(loop, a, 1)).isFalse();
        assertReleasedAfter(lingers);
    }

    @Test
    void aLingerThatNobodyJoinsEnds() {
        Round round = rounds.proposed(loop, 8);
        pass(1_000_000);
        round.cameBack(loop, 8);
        pass(1_000_000);
        assertThat(rounds.admits(loop, a, 1)).isTrue();
    }

    @Test
    void aPartitionWithoutAQuorumDelaysTheOthersOnlyOnce() {
        Round stuck = rounds.proposed(loop, 8);
        assertThat(rounds.admits(loop, a, 1)).isFalse();
        assertReleasedAfter(MAX_WAIT_NANOS);
        assertThat(rounds.admits(loop, b, 1)).isTrue();

        stuck.cameBack(loop, 8);
        assertThat(rounds.admits(loop, b, 1)).isTrue();
    }

    @Test
    void aSlowPartitionDoesNotSetThePaceOfAFastOne() {
        Round round = rounds.proposed(loop, 4);
        rounds.proposed(loop, 4);
        pass(500_000);
        round.cameBack(loop, 4);
        assertThat(rounds.admits(loop, a, 4)).isFalse();
        assertReleasedAfter(MAX_LINGER_NANOS);
    }

    @Test
    void partitionsOfAllLoopsShareARoundAndAStalledLoopHoldsUpNoOther() {
        EventExecutor stalled = new EmbeddedChannel().eventLoop();
        rounds.proposed(stalled, 8);
        assertThat(rounds.admits(stalled, b, 1)).isFalse();
        assertThat(rounds.admits(loop, a, 1)).isFalse();
        pass(MAX_WAIT_NANOS);
        assertThat(released).containsExactly("b", "a");
    }

    @Test
    void aReleasedEntryCountsAsInFlightUntilItsLoopHasRun() {
        List<Round> next = new ArrayList<>();
        Member slow = next::add;
        rounds.proposed(loop, 8);
        assertThat(rounds.admits(loop, slow, 8)).isFalse();
        pass(MAX_WAIT_NANOS);
        assertThat(rounds.admits(loop, a, 1)).isFalse();

        next.get(0).started(loop, slow);
        assertThat(released).as("it had nothing to propose").containsExactly("a");
    }

    private void assertReleasedAfter(long nanos) {
        pass(nanos - 1);
        assertThat(released).isEmpty();
        pass(1);
        assertThat(released).containsExactly("a");
    }

    private void pass(long nanos) {
        channel.advanceTimeBy(nanos, TimeUnit.NANOSECONDS);
        channel.runPendingTasks();
    }
}
