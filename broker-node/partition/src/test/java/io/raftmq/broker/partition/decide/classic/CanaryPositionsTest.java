package io.raftmq.broker.partition.decide.classic;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.filter.MessageClass;
import io.raftmq.broker.filter.MessageClass.Term;
import io.raftmq.broker.partition.TestBatches;
import io.raftmq.broker.partition.TestPartition;
import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicClass;
import io.raftmq.client.wire.proto.ClassicFilters;
import io.raftmq.client.wire.proto.ClassicOrigin;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ReadFence;
import io.raftmq.meta.record.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A canary hangs at offset 10, and the stable member has committed 80. */
class CanaryPositionsTest {
    private static final Term GRAY = new Term("", "sql: env = 'gray'");
    private static final ClassicFilters STABLE = ClassicFilters.newBuilder()
            .setSplit(true)
            .setOwn(1)
            .setDeclared(3)
            .addOthers(2)
            .addClasses(
                    new MessageClass(List.of(Term.ALL), List.of(GRAY)).encode(1).setLive(true))
            .build();

    private final TestPartition partition = new TestPartition();

    @Test
    void aNewLeaderKnowsWhatAFormerSideHasFinished() {
        consume();
        partition.reload();
        partition.leaderChange();

        assertThat(finished(alone(), 10)).containsExactly(80L);
        assertThat(finished(alone(), 80)).isEmpty();
        assertThat(finished(alone().setFilters(STABLE.toBuilder().setOwn(2)), 10))
                .as("beside the side's members")
                .isEmpty();
    }

    @Test
    void aSeekBackwardsGetsFinishedMessagesToo() {
        consume();
        assertThat(finished(alone().setRewinds(true), 20)).isEmpty();
    }

    @Test
    void soDoesAnApplicationThatChoosesAnOffsetBelowTheGroups() {
        consume();
        assertThat(finished(alone().setOrigin(ClassicOrigin.CLASSIC_CHOSEN), 10))
                .containsExactly(80L);
        assertThat(finished(alone().setOrigin(ClassicOrigin.CLASSIC_CHOSEN), 9)).isEmpty();
    }

    @Test
    void aRepeatedCommitIsASeekOnceItsClientHasTakenTheQueueAgain() {
        consume();
        finished(alone().setClientId("next").setFilters(STABLE), 80);
        request("next", ClassicAction.CLASSIC_SEEK, 90);
        assertThat(request("stable", ClassicAction.CLASSIC_SEEK, 80)).isEqualTo(90);

        request("stable", ClassicAction.CLASSIC_QUERY, 0);
        assertThat(request("stable", ClassicAction.CLASSIC_SEEK, 80)).isEqualTo(80);
    }

    @Test
    void nothingIsStoredThatAnOlderNodeCannotRead() {
        partition.featureLevel = FeatureLevel.CANARY_POSITIONS - 1;
        consume();
        assertThat(partition
                        .machine
                        .groups()
                        .committed("g")
                        .positions()
                        .classes()
                        .entries())
                .isEmpty();
    }

    private void consume() {
        partition.committed(partition.leader.decideProduce(TestBatches.plain(100), partition.now));
        finished(alone().setFilters(STABLE), 10);
        assertThat(request("stable", ClassicAction.CLASSIC_ADVANCE, 80)).isEqualTo(80);
        assertThat(partition.machine.groups().committed("g").offset()).isEqualTo(10);
    }

    /** Returns the position of the stable members. */
    private long request(String client, ClassicAction action, long offset) {
        ClassicQueueRequest request = ClassicQueueRequest.newBuilder()
                .setGroup("g")
                .setClientId(client)
                .setAction(action)
                .setOffset(offset)
                .setFilters(STABLE)
                .build();
        return partition
                .committed(partition.leader.classic().decide(request, 1, now()))
                .offset();
    }

    private static ClassicPull.Builder alone() {
        return ClassicPull.newBuilder().setClientId("stable").setOrigin(ClassicOrigin.CLASSIC_KEPT);
    }

    /** Makes the pull, and returns the positions below which it leaves messages out. */
    private List<Long> finished(ClassicPull.Builder pull, long offset) {
        ReadFence fence = ReadFence.newBuilder().setGroup("g").setClassic(pull).build();
        ClassicDecider classic = partition.leader.classic();
        classic.onArrival(fence, offset, 1, () -> true, now());
        partition.commitAll();
        classic.beforeAttempt(fence, offset, now());
        return classic.splits().finished(fence, offset).stream()
                .map(ClassicClass::getOffset)
                .toList();
    }

    private Now now() {
        return new Now(partition.now, 0);
    }
}
