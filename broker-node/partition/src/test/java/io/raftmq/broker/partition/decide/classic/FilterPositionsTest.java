package io.raftmq.broker.partition.decide.classic;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.client.wire.proto.ClassicFilters;
import io.raftmq.client.wire.proto.ClassicPull;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A queue at offset 10, whose canary has finished the messages up to 100. The stable members want the one at 50. */
class FilterPositionsTest {
    private static final ClassicFilters STABLE =
            ClassicFilters.newBuilder().setOwn(1).setDeclared(3).addOthers(2).build();
    private static final ClassicFilters CANARY = ClassicFilters.newBuilder()
            .setOwn(2)
            .setDeclared(2)
            .addOthers(1)
            .setCanary(true)
            .build();
    private static final UnsearchedRange RANGE = new UnsearchedRange(1, 10, 100, Set.of());

    private ClassicQueue queue = ClassicQueue.of(CommittedOffset.NOTHING).at(10);
    private final FilterPositions positions = new FilterPositions(queue);

    @BeforeEach
    void search() {
        commit("canary", CANARY, 100);
        assertThat(positions.dueSearches(CANARY, 100, 0, 0)).containsExactly(RANGE);
        assertThat(positions.passUnmatched(RANGE, 20, false)).isTrue();
        assertThat(positions.passUnmatched(RANGE.startingAt(20), 50, true)).isFalse();
    }

    @Test
    void aWaitingMessageIsNotReadAgainUntilRetentionDeletesIt() {
        assertThat(positions.dueSearches(CANARY, 100, 50, 60_000)).isEmpty();
        assertThat(positions.dueSearches(CANARY, 100, 51, 60_000)).containsExactly(RANGE.startingAt(50));
    }

    @Test
    void aSearchThatWasOvertakenEnds() {
        assertThat(positions.passUnmatched(RANGE, 20, false)).isFalse();
        assertThat(positions.lowest(CANARY)).isEqualTo(50);
    }

    @Test
    void aClientMayBeginWhereThePositionWasBeforeTheSearch() {
        assertThat(new Long[] {9L, 10L, 50L, 51L})
                .filteredOn(offset -> positions.isAt(1, offset, 0))
                .containsExactly(10L, 50L);
    }

    @Test
    void aRepeatedCommitKeepsThePositionButASeekMovesIt() {
        positions.admit("stable", STABLE, 10);
        assertThat(commit("stable", STABLE, 10)).isEqualTo(50);
        assertThat(commit("stable", STABLE, 5))
                .as("polled under an earlier leader")
                .isEqualTo(50);
        positions.pulled(pull().build(), 4, 0);
        assertThat(commit("stable", STABLE, 5)).isEqualTo(5);
    }

    @Test
    void aFormerOwnersRepeatedCommitCountsOnlyAfterItsSeek() {
        commit("stable", STABLE, 10);
        commit("next", STABLE, 60);
        assertThat(commit("stable", STABLE, 10)).isEqualTo(60);
        positions.pulled(pull().setRewinds(true).build(), 10, 0);
        assertThat(commit("stable", STABLE, 10)).isEqualTo(10);
    }

    @Test
    void anUnstoredPositionIsForgottenOnceAStableMemberMayRepeatItsMessages() {
        positions.admit("canary", CANARY, 100);
        positions.admit("stable", STABLE, 50);
        assertThat(positions.of(CANARY.getOwn())).isEqualTo(100);
        positions.admit("stable", ClassicFilters.newBuilder().setOwn(3).build(), 10);
        assertThat(positions.of(CANARY.getOwn())).isEqualTo(10);
        assertThat(positions.isReader("canary", CANARY.getOwn())).isFalse();
    }

    @Test
    void aThousandReadersKeepTheirPositions() {
        for (int i = 0; i < 1_000; i++) {
            positions.admit("stable-" + i, STABLE, 50);
            commit("stable-" + i, STABLE, 50);
            positions.follow(queue);
        }
        assertThat(positions.isReader("stable-0", STABLE.getOwn())).isTrue();
    }

    private static ClassicPull.Builder pull() {
        return ClassicPull.newBuilder().setClientId("stable").setFilters(STABLE);
    }

    private long commit(String client, ClassicFilters filters, long offset) {
        queue = positions.commit(client, filters, offset, queue, Optional.empty());
        return queue.offset();
    }
}
