package io.raftmq.broker.replica.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StateBudgetTest {
    @Test
    void theLargeShareWhatTheSmallLeave() {
        assertThat(StateBudget.fairShare(new long[] {500, 5, 70, 15}, 100)).isEqualTo(40);
    }

    @Test
    void withinTheBudgetNothingIsLimited() {
        assertThat(StateBudget.fairShare(new long[] {95, 5}, 100)).isEqualTo(StateBudget.NO_LIMIT);
        assertThat(StateBudget.fairShare(new long[0], 0)).isEqualTo(StateBudget.NO_LIMIT);
    }
}
