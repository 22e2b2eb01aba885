package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.SyncLiteRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** As {@link PartitionStateSamples}, for lite topics. */
public final class LiteStateSamples {
    private static final String KINDS = "73 74 75 76 77 78 79 7a 7b 7c 7d";

    private LiteStateSamples() {}

    public static Map<String, byte[]> write() {
        TestPartition p = new TestPartition();
        p.leader.lite().index(p.now);
        p.committed(p.leader.decideProduce(LiteRequests.batch(("abaa" + "bc".repeat(33)).split("")), p.now));
        for (String member : List.of("evicted", "owner")) {
            p.committed(p.leader
                    .lite()
                    .decideSync(
                            LiteRequests.sync(member, SyncLiteRequest.Action.ADD, "a")
                                    .setOffset(1)
                                    .build(),
                            LiteRequests.EXCLUSIVE,
                            p.now));
        }
        long lease = p.committed(p.leader.decideReceive(
                        LiteRequests.receive("owner", 1, 1).build(), p.now))
                .leases()
                .get(0)
                .leaseId();
        p.committed(p.leader.decideChangeInvisible(
                ChangeInvisibleRequest.newBuilder()
                        .setGroup(TestPartition.GROUP)
                        .addRuns(TestPartition.run(2, 1, lease))
                        .setFailed(true)
                        .setReject(true)
                        .build(),
                p.now));
        // With the two runs of "a", one more than a node of the tree holds.
        String[] names = IntStream.range(0, 511).mapToObj(i -> "n" + i).toArray(String[]::new);
        p.committed(p.leader.decideProduce(LiteRequests.batch(names), p.now));
        return PartitionStateSamples.samples(p);
    }

    public static void verify(Map<String, byte[]> stored) {
        PartitionMachine machine = new PartitionMachine(PartitionLimits.DEFAULT);
        machine.load(PartitionStateSamples.replayed(stored, KINDS));
        assertThat(LedgerChecks.parts(machine, TestPartition.GROUP, 0))
                .isEqualTo(Map.of("SKIPPED", 1L, "DEAD_LETTERED", 1L, "WAITING", 579L));
    }
}
