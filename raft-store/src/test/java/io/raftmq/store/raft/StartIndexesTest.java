package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log begins at 10, is trimmed up to there, and is committed up to 20. */
class StartIndexesTest {
    private long term = 3;
    private final StartIndexes start = new StartIndexes(
            new SnapshotMark(new GroupConfiguration(10, 2, List.of(), List.of(), List.of(), List.of()), 0),
            20,
            10,
            () -> term);

    @ParameterizedTest
    @CsvSource({"21, 20, 10", "10, 10, 10", "10, 25, 10", "10, 20, 25"})
    void aWrongIndexFailsTheStart(long first, long applied, long committed) {
        assertThatIllegalStateException().isThrownBy(() -> start.verify(first, applied, committed));
    }

    @Test
    void anElectionMayAlreadyHaveCommittedMore() {
        assertThatCode(() -> start.verify(10, 20, 10)).doesNotThrowAnyException();
        term++;
        assertThatCode(() -> start.verify(10, 25, 25)).doesNotThrowAnyException();
    }

    @Test
    void aLeaderMayAlreadyHaveCommittedMore() {
        start.requestArrived();
        assertThatCode(() -> start.verify(10, 25, 25)).doesNotThrowAnyException();
    }
}
