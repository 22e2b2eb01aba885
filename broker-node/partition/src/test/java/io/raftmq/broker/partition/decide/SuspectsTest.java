package io.raftmq.broker.partition.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import java.util.List;
import org.junit.jupiter.api.Test;

class SuspectsTest {
    @Test
    void whatAnAbandonedGroupLeftBehindDoesNotHideAPoisonMessage() {
        Suspects suspects = new Suspects();
        suspects.timedOut(9, Run.parked(0, 10_000, 1, 1));

        for (int i = 0; i < Suspects.TIMEOUTS; i++) {
            suspects.timedOut(1, Run.parked(5, 2, 1, 1));
        }

        assertThat(suspects.among(1, List.of(new LeasedRun(5, 2, 1, 1, 0)))).containsExactly(5L, 6L);
    }
}
