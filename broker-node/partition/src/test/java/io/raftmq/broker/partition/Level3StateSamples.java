package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.broker.partition.state.StateLoader;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.ClaimBatchRequest;
import io.raftmq.client.wire.proto.ClaimRequest;
import io.raftmq.client.wire.proto.CopyProgressRequest;
import io.raftmq.client.wire.proto.TransactionTerms;
import java.util.List;
import java.util.Map;

/** As {@link PartitionStateSamples}, for feature level 3: spilled retries, packed keys and claims, and owners of held messages. */
public final class Level3StateSamples {
    private static final String KINDS = "3e 48 49 50 51 52 53 54 55";
    private static final int RETRIES = 6;
    private static final int KEY_WINDOW = 1 << 16;
    private static final int PACKED_BATCH = 8;

    private final TestPartition p =
            new TestPartition(new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 10, 4, 100));

    private Level3StateSamples() {}

    public static Map<String, byte[]> write() {
        Level3StateSamples history = new Level3StateSamples();
        history.spilledRetries();
        history.packedKeys();
        history.claimsAndOwners();
        history.p.committed(history.p.leader.decideDeleteGroup("discarded", history.p.now));
        return PartitionStateSamples.samples(history.p);
    }

    /** Leaves two groups with spilled retries of FIFO messages that retention has passed. */
    private void spilledRetries() {
        for (int offset = 0; offset < RETRIES; offset++) {
            p.committed(p.leader.decideProduce(TestBatches.with(List.of(TestBatches.lane(offset + 1))), p.now));
            Received received = p.receive(1);
            assertThat(p.change(offset, 1, received.leases().get(0).leaseId(), 600_000, true))
                    .isZero();
        }
        p.receive(1);
        p.committed(p.leader.decideCopy(
                CopyProgressRequest.newBuilder()
                        .setSource(GROUP)
                        .setTarget("discarded")
                        .build(),
                0,
                p.now));
        p.now += 1_000;
        p.committed(p.leader.decideTrim(new Retention(0, -1, 0), p.now));
    }

    /** Leaves one complete window of the key index and one incomplete. */
    private void packedKeys() {
        p.committed(p.leader.decideProduce(
                PartitionStateSamples.withKey("sealed", MessageRecord.UNSET, PACKED_BATCH), p.now));
        for (int sent = 0; sent < KEY_WINDOW; sent += 4_096) {
            p.committed(p.leader.decideProduce(TestBatches.sized(4_096, 1), p.now));
        }
        p.committed(p.leader.decideProduce(
                PartitionStateSamples.withKey("open", MessageRecord.UNSET, PACKED_BATCH), p.now));
    }

    private void claimsAndOwners() {
        ClaimBatchRequest.Builder claims = ClaimBatchRequest.newBuilder().setGroup("shop");
        for (String key : List.of("order-1", "order-2")) {
            claims.addClaims(ClaimRequest.newBuilder().setKey(key).setOwner(9).setLeaseMs(60_000));
        }
        p.committed(p.leader.decideClaimBatch(claims.build(), p.now));
        TransactionTerms terms =
                TransactionTerms.newBuilder().setProducerGroup("shop").build();
        p.committed(p.leader.decideSend(TestBatches.half(1), terms, 1_000, "alice", p.now));
        p.committed(p.leader.decideSend(HeldBatches.timed(p.now + 600_000), null, 1_000, "bob", p.now));
    }

    public static void verify(Map<String, byte[]> stored) {
        TestState pinned = PartitionStateSamples.replayed(stored, KINDS);
        PartitionMachine machine = new PartitionMachine(PartitionLimits.DEFAULT);
        machine.load(pinned);
        assertThat(new StateLoader(pinned)
                        .load()
                        .groups
                        .find(GROUP, RETRIES)
                        .outstanding()
                        .due(2_000_000, 100))
                .extracting(Run::first)
                .containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
        for (String key : List.of("sealed", "open")) {
            assertThat(machine.messages()
                            .find(BatchIndex.ofKey(key), RETRIES, machine.endOffset(), 100)
                            .offsets())
                    .as(key)
                    .hasSize(PACKED_BATCH);
        }
        assertThat(machine.claims()).isEqualTo(2);
        assertThat(machine.waiting().timers(0, 0, 10)).hasSize(1);
        assertThat(machine.waiting().transactionsFrom(0)).hasSize(1);
    }
}
