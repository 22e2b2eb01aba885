package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import org.junit.jupiter.api.Test;

final class PartitionJumpsTest {
    private final TestPartition p = new TestPartition();

    @Test
    void heldIdsAndResetsJumpWhileOffsetsStay() {
        p.produce(5);
        long held = sendTimed();
        CommitOffsetRequest.Builder commit =
                CommitOffsetRequest.newBuilder().setGroup("billing").setResets(0);
        p.committed(p.leader.decideCommitOffset(commit.setOffset(2).build(), 0, p.now));

        p.machine.stopLeading();
        p.term += PartitionJumps.TERMS;
        assertThat(p.commit(PartitionJumps.entry(), p.term)).isTrue();
        p.reload();
        p.leaderChange();

        assertThat(sendTimed()).isEqualTo(held + 1 + PartitionJumps.NUMBERS);
        assertThat(p.produce(1)).isEqualTo(5);
        p.refused(p.leader.decideCommitOffset(commit.setOffset(4).build(), 0, p.now), ErrorCode.POSITION_RESET);
    }

    private long sendTimed() {
        return p.committed(p.leader.decideProduce(HeldBatches.timed(p.now + 60_000), p.now))
                .heldId();
    }
}
