package io.raftmq.broker.tool.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryLoss;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.store.GroupId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CutTest {
    /** The copy ends with entry 5 of term 2, and has applied entry 2. */
    private static final RecoveryGroup KEPT = RecoveryGroup.newBuilder()
            .setTopicUid(1)
            .setAfterIndex(5)
            .setAfterTerm(2)
            .setLaterEntries(3)
            .build();

    @ParameterizedTest
    @CsvSource({"1122223, 5", "112, 3", "1122333, 4", "1123, 3", "1111144, 2", "0000003, 5"})
    void entriesThatALaterLeaderReplacedAreNotCommon(String terms, long common) {
        assertThat(Cut.of(KEPT, terms.length(), index -> terms.charAt((int) index - 1) - '0')
                        .commonIndex())
                .isEqualTo(common);
    }

    @Test
    void anIncompleteCopyLacksWhatWasStoredOrCarriedInItsMissingEntries() {
        Cut cut = Cut.of(
                KEPT.toBuilder()
                        .setIncomplete(true)
                        .setLoss(RecoveryLoss.newBuilder().setEntries(2))
                        .build(),
                9,
                index -> 2);
        assertThat(List.of(cut.lacks(3, 3, -1), cut.lacks(4, 4, -1), cut.lacks(1, 5, -1), cut.lacks(1, 6, -1)))
                .containsExactly(false, true, true, false);
    }

    @Test
    void aLaterRecoveryCountsOnlyIfItKeptLess() {
        assertThat(keptAfterSecondPlan(3)).isEqualTo(3);
        assertThat(keptAfterSecondPlan(8)).isEqualTo(5);
    }

    private static long keptAfterSecondPlan(long index) {
        return Cut.rows(List.of(
                        RecoveryPlan.newBuilder().addGroups(KEPT).build(),
                        RecoveryPlan.newBuilder()
                                .addGroups(KEPT.toBuilder().setAfterIndex(index))
                                .build()))
                .get(new GroupId(1, 0))
                .getAfterIndex();
    }
}
