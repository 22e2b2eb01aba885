package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.held.HeldRun;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import io.raftmq.client.wire.proto.ExpiredTo;
import io.raftmq.client.wire.proto.WhenExhausted;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.RetryPolicy;
import io.raftmq.store.Tombstone;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Replay past a lost entry. */
final class PartitionSalvageTest {
    private static final long SEED = Long.getLong("chaos.seed", 1);

    private final TestPartition p = new TestPartition();

    @Test
    void laterMessagesKeepTheirOffsetsAndALaterAckSkipsNone() {
        for (int batch = 0; batch < 3; batch++) {
            p.committed(p.leader.decideProduce(TestBatches.of(5, 0, 4L * batch, 4), p.now));
        }
        p.ack(0, 6, p.receive(6).leases().get(0).leaseId());
        TestPartition after = new TestPartition();

        assertThat(salvage(entries(), 2, after).skippedOffsets()).containsExactly(new OffsetRange(4, 4));

        assertThat(after.machine.messages().floor(8))
                .extracting(QueueEntry::baseOffset, QueueEntry::raftIndex)
                .containsExactly(8L, 3L);
        assertThat(after.machine.groups().lags()).containsEntry(TestPartition.GROUP, 12L);
    }

    @Test
    void aGroupThatBeganAfterALostOneKeepsItsOwnStart() {
        p.produce(2);
        p.committed(p.leader.decideReceive(p.receiveRequest(1).setGroup("lost").build(), p.now));
        p.committed(p.leader.decideReceive(
                p.receiveRequest(1)
                        .setStart(io.raftmq.client.wire.proto.StartFrom.START_LATEST)
                        .build(),
                p.now));
        p.produce(3);
        TestPartition after = new TestPartition();

        salvage(entries(), 2, after);

        assertThat(after.machine.groups().lags()).isEqualTo(Map.of(TestPartition.GROUP, 3L));
    }

    @Test
    void whicheverEntryIsLostEveryOtherMessageStaysAndCanBeReceived() {
        RandomPartitionLog log = new RandomPartitionLog(new Random(SEED), 700);
        for (RandomPartitionLog.Entry lost : log.entries) {
            TestPartition after = new TestPartition();
            salvage(log.entries, lost.index(), after);

            Set<List<Long>> expected = messages(log.p.machine);
            expected.removeIf(message -> message.get(0) == lost.index());
            expected.removeAll(messages(after.machine));
            assertThat(expected)
                    .as("missing without entry %d, seed %d", lost.index(), SEED)
                    .isEmpty();
            for (String group : after.machine.groups().names()) {
                assertThat(after.machine.deadLetters().scan(group, 0, 10_000))
                        .hasSize((int) after.machine.groups().backlog(group, 0).deadLetters());
            }

            after.index = log.p.index;
            after.term = log.p.term;
            after.now = log.p.now;
            after.leaderChange();
            after.produce(1);
            assertThat(after.committed(after.leader.decideReceive(
                                    after.receiveRequest(100).setGroup("new").build(), after.now))
                            .leases())
                    .isNotEmpty();
        }
    }

    /** The lost entry is the last of its term, so no later ordinal accounts for it. */
    @Test
    void aVoidEntryLongAfterTheLossStaysVoid() {
        p.produce(1);
        long lost = p.index;
        List<RandomPartitionLog.Entry> log = new ArrayList<>(entries());
        p.leaderChange();
        p.produce(2);
        log.addAll(entries().subList(log.size(), (int) p.index));
        p.produce(4); // never reaches the log, which voids the next one
        p.produce(8);
        log.add(new RandomPartitionLog.Entry(log.size() + 1, p.term, p.log.get(p.index)));

        TestPartition after = new TestPartition();
        salvage(log, lost, after);
        assertThat(messages(after.machine)).hasSize(2);
    }

    @Test
    void aTimerThatWasReplacedAfterTheLossDoesNotComeBack() {
        p.committed(p.leader.decideProduce(HeldBatches.timed(p.now + 500), p.now));
        long lost = p.index;
        for (int i = 0; i < 3; i++) {
            p.committed(p.leader.decideProduce(HeldBatches.keyed(5, i, "order-17", p.now + 1_000 + i), p.now));
        }
        TestPartition after = new TestPartition();
        salvage(entries(), lost, after);
        assertThat(after.machine.waiting().timers(0, 0, 10))
                .extracting(timer -> timer.dueMs())
                .containsExactly(p.now + 1_002);
    }

    @Test
    void withoutALossTheStateIsThatOfAnyReplica() {
        RandomPartitionLog log = new RandomPartitionLog(new Random(SEED), 1_500);
        TestPartition after = new TestPartition();
        salvage(log.entries, 0, after);
        assertThat(after.state.dump()).isEqualTo(log.p.state.dump());
    }

    @Test
    void resendsAndRedeliveriesAfterTheLossStillCount() {
        p.settings = new GroupSettings(
                new RetryPolicy.Ladder(List.of(0L)),
                1,
                WhenExhausted.EXHAUSTED_DEAD_LETTER,
                900_000,
                3_600_000,
                ExpiredTo.EXPIRED_NOWHERE);
        p.produce(4);
        long lease = p.receive(4).leases().get(0).leaseId();
        p.change(0, 2, lease, 0, true);
        p.ack(2, 2, lease);
        p.produce(1);
        long lost = p.index;
        p.committed(p.leader.decideResend(
                TestPartition.GROUP,
                List.of(p.machine
                        .deadLetters()
                        .scan(TestPartition.GROUP, 0, 1)
                        .get(0)
                        .number()),
                p.now));
        for (long offset : List.of(1, 2)) {
            p.committed(p.leader.decideRedeliver(TestPartition.GROUP, offset, new RedeliveryId(1, offset), p.now));
        }

        TestPartition after = new TestPartition();
        salvage(entries(), lost, after);
        assertThat(after.machine.groups().lags()).containsEntry(TestPartition.GROUP, 3L);
        assertThat(after.machine.deadLetters().scan(TestPartition.GROUP, 0, 10)).isEmpty();
    }

    @Test
    void aRestoreAfterTheLossStillPausesDeadlines() {
        p.produce(1);
        p.machine.stopLeading();
        List<RandomPartitionLog.Entry> log = new ArrayList<>(entries());
        log.add(new RandomPartitionLog.Entry(2, 2, PartitionJumps.entryAfterRestore(p.now, null)));

        TestPartition after = new TestPartition();
        salvage(log, 1, after);
        assertThat(new LoadedState(after.state).state.head.pauses().isPaused()).isTrue();
    }

    @Test
    void aLostTimerDoesNotPinTheLog() {
        long id = p.committed(p.leader.decideProduce(HeldBatches.timed(p.now + 1_000_000), p.now))
                .heldId();
        HeldRun timer = p.machine.waiting().runOf(id);

        p.committed(p.leader.decideCarry(timer.body(), ByteBuffer.allocate(0), p.now));
        p.reload();

        assertThat(p.machine.trimmableRaftIndex()).isEqualTo(p.index);
        assertThat(p.machine.messages().located(QueueEntry.of(timer)).position())
                .isGreaterThan(QueueEntry.LOST_POSITION);
    }

    /** Queued, timed and half messages as Raft index, position and slot. */
    private static Set<List<Long>> messages(PartitionMachine machine) {
        List<QueueEntry> entries = new ArrayList<>(
                machine.messages().scan(machine.logStartOffset(), Integer.MAX_VALUE, Integer.MAX_VALUE));
        machine.waiting()
                .timers(0, 0, 10_000)
                .forEach(timer -> entries.add(QueueEntry.of(machine.waiting().runOf(timer.heldId()))));
        machine.waiting()
                .transactionsFrom(0)
                .forEach(open -> entries.add(QueueEntry.of(machine.waiting().runOf(open.id()))));
        Set<List<Long>> messages = new HashSet<>();
        for (QueueEntry entry : entries) {
            for (long slot = 0; slot < entry.count(); slot++) {
                messages.add(List.of(entry.raftIndex(), (long) entry.position(), entry.firstSlot() + slot));
            }
        }
        return messages;
    }

    private List<RandomPartitionLog.Entry> entries() {
        return LongStream.rangeClosed(1, p.index)
                .mapToObj(index -> new RandomPartitionLog.Entry(index, p.term, p.log.get(index)))
                .toList();
    }

    private static PartitionSalvage salvage(List<RandomPartitionLog.Entry> entries, long lost, TestPartition into) {
        PartitionSalvage salvage = new PartitionSalvage(into.state);
        TestState.Batch batch = into.state.batch();
        entries.forEach(entry -> salvage.replay(
                entry.index(), entry.term(), entry.index() == lost ? Tombstone.payload() : entry.payload(), batch));
        batch.commit();
        into.reload();
        return salvage;
    }
}
