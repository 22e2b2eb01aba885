package io.raftmq.broker.replica.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TransferRoundTest {
    private static final GroupId BEGUN = new GroupId(1, 0);
    private static final GroupId OTHER = new GroupId(1, 1);

    private final TransferRound round = new TransferRound();

    @Test
    void theNextRoundWaitsForTheTransfersOfTheLastButNotForOneThatFailed() {
        assertThat(round.tryBegin(Stream.of(BEGUN, OTHER), 0)).isTrue();
        round.add(BEGUN);
        assertThat(round.tryBegin(Stream.of(BEGUN, OTHER), 1)).isFalse();
        assertThat(round.tryBegin(Stream.of(OTHER), 2)).isTrue();

        round.add(OTHER);
        long limit = 2 + TransferRound.LONGEST.toNanos();
        assertThat(round.tryBegin(Stream.of(OTHER), limit - 1)).isFalse();
        assertThat(round.tryBegin(Stream.of(OTHER), limit)).isTrue();
    }
}
