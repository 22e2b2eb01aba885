package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestBatches.lane;
import static io.raftmq.broker.partition.TestBatches.priority;
import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MessageTraits;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator's trim. */
class ExactTrimTest {
    private final TestPartition p = new TestPartition();

    private boolean trimTo(long offset) {
        return p.committed(p.leader.decideTrimTo(offset, Map::of, p.now));
    }

    private void produce(List<MessageTraits> messages) {
        p.committed(p.leader.decideProduce(TestBatches.with(messages), p.now));
    }

    private static List<Long> offsets(Received received) {
        return received.leases().stream()
                .flatMap(run -> LongStream.range(run.firstOffset(), run.firstOffset() + run.count())
                        .boxed())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRestOfABatchKeepsItsPrioritiesAndOrder(boolean restart) {
        produce(List.of(priority(3), priority(3), priority(3), lane(7), lane(7)));
        produce(List.of(priority(3)));
        p.waiting(p.leader.decideTrimTo(1, Map::of, p.now));
        assertThat(trimTo(2)).isTrue();
        if (restart) {
            p.reload();
            p.leader = p.machine.startLeading(++p.term);
        }
        assertThat(p.machine.messages().floor(1)).isNull();
        assertThat(p.machine.messages().floor(4))
                .extracting(QueueEntry::baseOffset, QueueEntry::firstSlot, QueueEntry::count)
                .containsExactly(2L, 2, 3);
        assertThat(offsets(p.receive(2))).containsExactly(2L, 5L);
        assertThat(offsets(p.receive(9))).containsExactly(3L);
    }

    @Test
    void aBatchInFlightStaysInTheLog() {
        p.produce(3);
        long index = p.index + 1;
        p.waiting(p.leader.decideProduce(TestBatches.plain(1), p.now));
        assertThat(trimTo(3)).isFalse();
        assertThat(trimTo(3)).isTrue();
        assertThat(p.machine.trimmableRaftIndex()).isEqualTo(index);
        assertThat(offsets(p.receive(9))).containsExactly(3L);
    }

    @Test
    void outstandingMessagesAreDeletedAndLateAnswersSucceed() {
        produce(List.of(lane(7), lane(8), lane(9), lane(7), lane(7)));
        long lease = p.receive(9).leases().get(0).leaseId();
        p.change(0, 1, lease, 5_000, true);
        assertThat(p.machine.groups().unfinishedBelow(4, true, false)).containsEntry(GROUP, 4L);
        assertThat(trimTo(4)).isTrue();
        assertThat(p.ack(1, 1, lease)).isZero();
        assertThat(p.change(2, 1, lease, 0, true)).isZero();
        p.now += 60_000;
        assertThat(offsets(p.receive(9))).containsExactly(4L);
        assertThat(LedgerChecks.parts(p.machine, GROUP, p.now))
                .isEqualTo(Map.of("DELETED_BY_RETENTION", 4L, "IN_FLIGHT", 1L));
    }

    @Test
    void manyOutstandingMessagesGoInSteps() {
        for (int batch = 0; batch < 25; batch++) {
            produce(LongStream.rangeClosed(batch * 100L + 1, batch * 100L + 100)
                    .mapToObj(TestBatches::lane)
                    .toList());
            p.change(batch * 100L, 100, p.receive(100).leases().get(0).leaseId(), 600_000, true);
        }
        assertThat(trimTo(2_499)).isFalse();
        assertThat(trimTo(2_499)).isTrue();
        assertThat(LedgerChecks.parts(p.machine, GROUP, p.now))
                .isEqualTo(Map.of("DELETED_BY_RETENTION", 2_499L, "RETRYING", 1L));
    }

    @Test
    void aTimeSparesNewerRetriesThatOutlivedRetention() {
        p.produce(2);
        p.now += 1_000;
        long second = p.now;
        p.produce(2);
        p.receive(4);
        p.now += 1_000;
        p.committed(p.leader.decideTrim(new Retention(1, -1, 0), p.now));
        assertThat(p.machine.owed().offsetForTime(0)).isZero();
        assertThat(p.machine.owed().offsetForTime(second)).isEqualTo(2);
        assertThat(p.machine.owed().offsetForTime(p.now)).isEqualTo(4);
        assertThat(trimTo(2)).isTrue();
        p.now += 60_000;
        assertThat(offsets(p.receive(9))).containsExactly(2L, 3L);
    }

    @Test
    void itNeedsAnExistingOffsetAndFeatureLevelFour() {
        p.produce(2);
        p.refused(p.leader.decideTrimTo(3, Map::of, p.now), ErrorCode.INVALID_ARGUMENT);
        TestPartition old = new TestPartition(PartitionLimits.DEFAULT, 3);
        old.produce(2);
        old.refused(old.leader.decideTrimTo(1, Map::of, old.now), ErrorCode.FEATURE_LEVEL);
    }
}
