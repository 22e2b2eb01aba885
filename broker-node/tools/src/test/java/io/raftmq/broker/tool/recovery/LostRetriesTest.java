package io.raftmq.broker.tool.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.group.ClassicMarks;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.SendBacks;
import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryLoss;
import io.raftmq.client.wire.proto.RecoveryPlan;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** In cluster "c", a group sent back offset 2, whose retry has the held id 5, and committed offset 9. */
class LostRetriesTest {
    private static final long ORDERS = 1;
    private static final long RETRIES = 2;
    private static final long OLD_TERM = 3;
    private static final long RECOVERED_TERM = 100_003;
    private static final long SKIPPED_IDS = 1L << 30;

    @Test
    void theSecondPlanRewindsIfTheFirstRewindDiedWithItsNode() {
        assertThat(resumesAt(OLD_TERM, plan("c", 5), plan("c.1", SKIPPED_IDS))).isEqualTo(2);
    }

    @Test
    void theSecondPlanRewindsIfItLosesARetryThatTheFirstKept() {
        assertThat(resumesAt(RECOVERED_TERM, plan("c", 6), plan("c.1", 5))).isEqualTo(2);
    }

    @Test
    void aRetryThatBothPlansKeepMovesNothing() {
        assertThat(resumesAt(OLD_TERM, plan("c", 6), plan("c.1", 6))).isEqualTo(9);
    }

    @Test
    void aLaterRecoveryDoesNotRepeatARewind() {
        assertThat(resumesAt(RECOVERED_TERM, plan("c", 5), plan("c.1", 5))).isEqualTo(9);
    }

    @Test
    void plansOfEarlierOrOtherClustersDoNotCount() {
        assertThat(resumesAt(OLD_TERM, plan("earlier", 0), plan("c", 6))).isEqualTo(9);
        assertThat(resumesAt(OLD_TERM, plan("restored", 0))).isEqualTo(9);
    }

    @Test
    void aCorruptEntryCountsOnlyIfItMayHaveHeldAMessage() {
        RecoveryPlan.Builder plan = plan("c", 6).toBuilder();
        RecoveryLoss.Builder loss = plan.getGroupsBuilder(1).getLossBuilder().setEntries(1);
        assertThat(resumesAt(OLD_TERM, plan.build())).isEqualTo(9);
        loss.setWaitingMessages(1);
        assertThat(resumesAt(OLD_TERM, plan.build())).isEqualTo(2);
    }

    private static RecoveryPlan plan(String oldCluster, long nextHeldId) {
        return RecoveryPlan.newBuilder()
                .setOldClusterId(oldCluster)
                .addGroups(RecoveryGroup.newBuilder()
                        .setTopicUid(ORDERS)
                        .setTerm(oldCluster.equals("c.1") ? 2 * RECOVERED_TERM : RECOVERED_TERM))
                .addGroups(RecoveryGroup.newBuilder().setTopicUid(RETRIES).setNextHeldId(nextHeldId))
                .build();
    }

    private static long resumesAt(long lastTerm, RecoveryPlan... plans) {
        SendBacks sent =
                SendBacks.NONE.with(new SendBacks.Entry(2, new SendBacks.Target("c".hashCode(), RETRIES, 0, true), 5));
        ClassicQueue queue = new ClassicQueue(9, 0, false, "", ClassicMarks.NONE.withSendBacks(sent));
        RecoveryGroup orders = RecoveryGroup.newBuilder()
                .setTopicUid(ORDERS)
                .setAfterTerm(lastTerm)
                .build();
        return new LostRetries(List.of(plans))
                .resumeOffsets(orders, Map.of("billing", queue.stored()))
                .getOrDefault("billing", queue.offset());
    }
}
