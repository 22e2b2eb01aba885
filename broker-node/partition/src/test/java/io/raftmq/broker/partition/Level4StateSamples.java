package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.query.Place;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import java.util.Map;
import java.util.stream.IntStream;

/** As {@link PartitionStateSamples}, for feature level 4: tails of lanes, ledgers, dormant groups, generations of dedupe keys and chunks. */
public final class Level4StateSamples {
    private static final String KINDS = "35 56 57 58 60 70 71 72";
    private static final int BLOCKED = 40;

    private final TestPartition p =
            new TestPartition(new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 1, 8, 20));

    private Level4StateSamples() {}

    public static Map<String, byte[]> write() {
        Level4StateSamples history = new Level4StateSamples();
        history.dormantGroup();
        TestPartition p = history.p;
        p.committed(p.leader.decideProduce(TestBatches.keyed(8, 0, "order-1"), p.now));
        p.committed(p.leader.decideTrim(new Retention(-1, -1, p.index), p.now));
        new TestTier(p).upload();
        return PartitionStateSamples.samples(p);
    }

    private void dormantGroup() {
        CommitOffsetRequest commit =
                CommitOffsetRequest.newBuilder().setGroup("departed").build();
        p.committed(p.leader.decideCommitOffset(commit, 0, p.now));
        p.now += 60_000;
        blockedLane();
        p.leader.decideDormancy(false, p.now);
        p.commitAll();
    }

    /** Two lanes alternate. The first message of one fails, and the other is acknowledged. */
    private void blockedLane() {
        var lanes = IntStream.range(0, 2 * BLOCKED).mapToObj(i -> TestBatches.lane(1 + i % 2));
        p.committed(p.leader.decideProduce(TestBatches.with(lanes.toList()), p.now));
        long before;
        do {
            before = p.index;
            for (LeasedRun run : p.receive(10).leases()) {
                if (run.firstOffset() == 0) {
                    p.change(run.firstOffset(), run.count(), run.leaseId(), 600_000, true);
                } else {
                    p.ack(run.firstOffset(), run.count(), run.leaseId());
                }
            }
        } while (p.index > before);
    }

    public static void verify(Map<String, byte[]> stored) {
        PartitionMachine machine = new PartitionMachine(PartitionLimits.DEFAULT);
        machine.load(PartitionStateSamples.replayed(stored, KINDS));
        assertThat(machine.archive().liveChunks(0, 10)).hasSize(1);
        assertThat(machine.groups().residentNames()).containsExactly(GROUP);
        assertThat(machine.groups().lags()).containsEntry(GROUP, BLOCKED + 1L).containsKey("departed");
        assertThat(machine.stories().of(GROUP, 2 * BLOCKED - 2).place()).isEqualTo(Place.PARKED);
    }
}
