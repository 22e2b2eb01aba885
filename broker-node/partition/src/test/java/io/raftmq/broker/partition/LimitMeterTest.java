package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.LimitMeter;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import org.junit.jupiter.api.Test;

class LimitMeterTest {
    private final TestPartition p = new TestPartition();

    @Test
    void theGroupWithTheMostOutstandingMessagesIsNamed() {
        p.produce(5);
        p.committed(p.leader.decideReceive(p.receiveRequest(1).build(), p.now));
        p.committed(p.leader.decideReceive(p.receiveRequest(4).setGroup("slow").build(), p.now));
        assertThat(LimitMeter.of(p.leader))
                .contains(
                        new LimitUsage.Use(Limit.OUTSTANDING_MESSAGES, 4, 100_000, "group slow"),
                        new LimitUsage.Use(Limit.PARTITION_GROUPS, 2, 1_000, ""));
    }

    @Test
    void level4LiftsTwoLimits() {
        assertThat(Limit.values()).allMatch(limit -> LimitMeter.applies(limit, 3));
        assertThat(Limit.values())
                .filteredOn(limit -> !LimitMeter.applies(limit, 4))
                .containsExactly(Limit.PARTITION_GROUPS, Limit.PARKED_MESSAGES);
    }
}
