package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.result.Received.LeasedRun;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.ReceiveRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An ack in a message group takes effect only when all earlier messages of the group are acknowledged. */
class DeferredAckTest {
    private static final int LEASE_MS = 10_000;

    private final TestPartition p = new TestPartition();
    private long lease;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesBehindAnExpiredLeaseAreDeliveredAgain(boolean restart) {
        deliver(7, 7, 7, 7, 7);
        ack(0, 2, 3, 4);
        if (restart) {
            restart();
        }
        p.now += LEASE_MS;
        assertThat(receive()).containsExactly(1L, 2L, 3L, 4L);

        ack(1);
        assertThat(outstanding())
                .as("the acks of the former lease are forgotten")
                .isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesBehindAFailedOrReturnedOneAreDeliveredAgain(boolean failed) {
        deliver(7, 8, 7, 8, 7, 8);
        ack(5, 4, 3, 1);
        p.change(2, 1, lease, 0, failed);
        assertThat(p.ack(4, 1, lease)).isEqualTo(ErrorCode.LEASE_EXPIRED.id());
        ack(0);
        assertThat(receive()).containsExactly(2L, 4L);
    }

    @Test
    void acksInAnyOrderCountAcrossRestarts() {
        long seed = Long.getLong("chaos.seed", 1);
        Random random = new Random(seed);
        for (int round = 0; round < 50; round++) {
            List<Long> offsets = new ArrayList<>(deliver(random.longs(12, 7, 10).toArray()));
            offsets.addAll(List.copyOf(offsets.subList(0, 6)));
            Collections.shuffle(offsets, random);
            for (int i = 0; i < offsets.size(); i += 3) {
                AckRequest.Builder request = AckRequest.newBuilder().setGroup(TestPartition.GROUP);
                offsets.subList(i, i + 3).forEach(offset -> request.addRuns(TestPartition.run(offset, 1, lease)));
                assertThat(p.committed(p.leader.decideAck(request.build(), p.now)))
                        .as("seed %s", seed)
                        .containsOnly(0);
                if (random.nextInt(4) == 0) {
                    restart();
                }
            }
            assertThat(outstanding()).as("seed %s", seed).isZero();
        }
    }

    @Test
    void onlyTheFailingHeadBecomesADeadLetter() {
        deliver(7, 7, 7);
        for (int attempt = 1; attempt < p.settings.maxAttempts(); attempt++) {
            ack(1, 2);
            p.now += LEASE_MS;
            assertThat(receive()).containsExactly(0L, 1L, 2L);
        }
        ack(1, 2);
        p.now += LEASE_MS;
        assertThat(p.receive(1).leases())
                .singleElement()
                .returns(1L, LeasedRun::firstOffset)
                .returns(1, LeasedRun::attempt);
        assertThat(outstanding()).isEqualTo(2);
    }

    @Test
    void theGroupContinuesAtOnceAfterARejectedHead() {
        deliver(7, 7, 7);
        ack(1, 2);
        ChangeInvisibleRequest reject = ChangeInvisibleRequest.newBuilder()
                .setGroup(TestPartition.GROUP)
                .addRuns(TestPartition.run(0, 1, lease))
                .setFailed(true)
                .setReject(true)
                .build();
        p.committed(p.leader.decideChangeInvisible(reject, p.now));
        assertThat(receive()).containsExactly(1L, 2L);
    }

    @Test
    void theHeadsLeaseCanBeShortened() {
        deliver(7, 7, 7);
        ack(1, 2);
        p.change(0, 1, lease, 1_000, false);
        p.now += 1_000;
        assertThat(receive()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aDeferredAckSurvivesARenewalAndALateFailure() {
        deliver(7, 7, 7);
        ack(1, 2);
        p.change(0, 1, lease, 2 * LEASE_MS, false);
        p.change(1, 1, lease, 0, true);
        p.now += LEASE_MS;
        assertThat(receive()).isEmpty();
        ack(0);
        assertThat(outstanding()).isZero();
    }

    @Test
    void acksCountAtOnceDuringAnUpgrade() {
        p.featureLevel = 4;
        deliver(7, 7, 7);
        ack(1, 2);
        assertThat(outstanding()).isEqualTo(1);
    }

    private List<Long> deliver(long... lanes) {
        p.committed(p.leader.decideProduce(
                TestBatches.with(
                        LongStream.of(lanes).mapToObj(TestBatches::lane).toList()),
                p.now));
        List<Long> offsets = receive();
        assertThat(offsets).hasSameSizeAs(lanes);
        return offsets;
    }

    private List<Long> receive() {
        List<Long> offsets = new ArrayList<>();
        ReceiveRequest request = p.receiveRequest(16).setLaneRun(16).build();
        for (LeasedRun run : p.committed(p.leader.decideReceive(request, p.now)).leases()) {
            lease = run.leaseId();
            LongStream.range(run.firstOffset(), run.firstOffset() + run.count()).forEach(offsets::add);
        }
        return offsets;
    }

    private void ack(long... offsets) {
        for (long offset : offsets) {
            assertThat(p.ack(offset, 1, lease)).isZero();
        }
    }

    private int outstanding() {
        return p.machine.groups().shared(TestPartition.GROUP).outstanding();
    }

    private void restart() {
        p.reload();
        p.leader = p.machine.startLeading(++p.term);
    }
}
