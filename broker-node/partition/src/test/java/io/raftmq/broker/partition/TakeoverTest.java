package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.broker.partition.format.EntryBuilder;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Ledger;
import io.raftmq.broker.partition.model.ledger.Tally;
import io.raftmq.broker.partition.result.FetchRange;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.AdoptRequest;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ReadFence;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import io.raftmq.client.wire.proto.StartFrom;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group's progress passes between consumers with leases and consumers that read by offset. */
class TakeoverTest {
    private final TestPartition p = new TestPartition();
    private long copies;

    private ClassicQueue classic(ClassicAction action, long offset) {
        ClassicQueueRequest request = ClassicQueueRequest.newBuilder()
                .setGroup(GROUP)
                .setAction(action)
                .setOffset(offset)
                .build();
        return p.committed(p.leader.classic().decide(request, 0, new Now(p.now, 0)));
    }

    /** Pulls as a classic consumer does after a rebalance, and commits. */
    private List<Long> pull(int most) {
        long next = classic(ClassicAction.CLASSIC_QUERY, 0).offset();
        assertThat(p.leader
                        .classic()
                        .beforeAttempt(ReadFence.newBuilder().setGroup(GROUP).build(), next, new Now(p.now, 0)))
                .isNull();
        List<Long> got = new ArrayList<>();
        while (got.size() < most && next < p.machine.endOffset()) {
            FetchRange range = p.leader.fetchRange(GROUP, next);
            for (next = range.first();
                    next < Math.min(range.end(), p.machine.endOffset()) && got.size() < most;
                    next++) {
                got.add(next);
            }
        }
        classic(ClassicAction.CLASSIC_ADVANCE, next);
        return got;
    }

    private List<Received.LeasedRun> receive(int most) {
        return p.committed(p.leader.decideReceive(
                        p.receiveRequest(most).setStart(StartFrom.START_LATEST).build(), p.now))
                .leases();
    }

    private AdoptRequest copyOf(long offset) {
        return AdoptRequest.newBuilder()
                .setGroup(GROUP)
                .setOffset(offset)
                .setAttempts(2)
                .setIdLow(++copies)
                .build();
    }

    private boolean adopt(AdoptRequest request) {
        return p.committed(p.leader.adoption().adopt(request, false, 0, p.now));
    }

    private void restart() {
        p.reload();
        p.leaderChange();
    }

    private void trimAll() {
        p.now += 10;
        p.committed(p.leader.decideTrim(new Retention(1, -1, 0), p.now));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void everyMessageIsFinishedExactlyOnceWhateverTheOrderOfProtocols(int seed) {
        Random random = new Random(seed);
        List<Long> finished = new ArrayList<>();
        classic(ClassicAction.CLASSIC_OVERWRITE, 0);
        for (int step = 0; step < 400; step++) {
            p.now += random.nextInt(3_000);
            switch (random.nextInt(6)) {
                case 0 -> p.produce(1 + random.nextInt(12));
                case 1 -> finished.addAll(pull(random.nextInt(6)));
                case 2 -> {
                    // The conversion is lost with its leader.
                    p.leader.decideReceive(p.receiveRequest(3).build(), p.now);
                    restart();
                }
                case 3 -> {
                    if (!finished.isEmpty()) {
                        assertThat(adopt(copyOf(finished.remove(random.nextInt(finished.size())))))
                                .isTrue();
                    }
                }
                default -> {
                    for (Received.LeasedRun run : receive(4)) {
                        for (long offset = run.firstOffset(); offset < run.firstOffset() + run.count(); offset++) {
                            if (random.nextBoolean()) {
                                assertThat(p.ack(offset, 1, run.leaseId())).isZero();
                                finished.add(offset);
                            }
                        }
                    }
                }
            }
            LedgerChecks.assertBalanced(p.machine);
            assertThat(p.machine.groups().lags()).containsEntry(GROUP, p.machine.endOffset() - finished.size());
        }
        finished.addAll(pull(Integer.MAX_VALUE));

        assertThat(finished)
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(0, p.machine.endOffset()).boxed().toList());
        assertThat(p.machine.groups().shared(GROUP)).isNull();
    }

    @Test
    void aPositionFromBeforeTheTakeoverIsNotCommitted() {
        p.produce(5);
        p.ack(1, 4, p.receive(5).leases().get(0).leaseId());

        classic(ClassicAction.CLASSIC_ADVANCE, 5);

        assertThat(pull(10)).containsExactly(0L);
    }

    @Test
    void aPullConsumersOffsetIsContinuedAndStaysStored() {
        p.produce(5);
        p.committed(p.leader.decideCommitOffset(
                CommitOffsetRequest.newBuilder().setGroup(GROUP).setOffset(2).build(), 0, p.now));

        assertThat(receive(1).get(0).firstOffset()).isEqualTo(2);
        assertThat(p.machine.groups().committed(GROUP).offset()).isEqualTo(2);
    }

    @Test
    void aResetWhileCatchingUpBringsAckedMessagesToo() {
        p.produce(3);
        p.ack(1, 2, p.receive(3).leases().get(0).leaseId());
        pull(0);

        p.committed(p.leader.decideResetOffset(
                ResetOffsetRequest.newBuilder().setGroup(GROUP).setOffset(0).build(), GroupMode.QUEUE_BOUND, 1, p.now));

        assertThat(pull(10)).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aCopyIsAdoptedOnceAndKeepsItsAttempts() {
        p.produce(3);
        classic(ClassicAction.CLASSIC_OVERWRITE, 3);
        AdoptRequest copy = copyOf(1);
        adopt(copy);
        Received.LeasedRun retry = receive(10).get(0);
        assertThat(retry.attempt()).isEqualTo(3);
        p.ack(1, 1, retry.leaseId());
        restart();

        assertThat(adopt(copy)).isFalse();
        assertThat(receive(10)).isEmpty();
    }

    @Test
    void aCopyOutlivesItsOriginal() {
        p.produce(1);
        classic(ClassicAction.CLASSIC_OVERWRITE, 1);
        trimAll();
        AdoptRequest copy = copyOf(0);
        ByteBuffer batch = TestBatches.plain(1).bytes();
        p.committed(p.leader.adoption().enclose(copy, batch, 0, p.now));
        restart();
        assertThat(p.committed(p.leader.adoption().enclose(copy, batch, 0, p.now)))
                .isZero();
        p.committed(p.leader.adoption().adopt(copy, true, 0, p.now));

        Received received = p.receive(1);
        QueueEntry at = received.batches().get(0);
        assertThat(p.log.get(at.raftIndex()).slice(at.position(), at.length())).isEqualTo(batch);
        assertThat(p.machine.trimmableRaftIndex()).isEqualTo(at.raftIndex());
        p.ack(0, 1, received.leases().get(0).leaseId());
        assertThat(p.machine.trimmableRaftIndex()).isGreaterThan(p.index);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, -1})
    void aCopyWithoutAnOffsetOfItsOwnDoesNotHideADeletion(long origin) {
        p.produce(5);
        classic(ClassicAction.CLASSIC_OVERWRITE, 0);
        pull(2);
        trimAll();
        encloseAndAdopt(copyOf(1).toBuilder().setDead(true).build());

        encloseAndAdopt(copyOf(origin).toBuilder().setDead(true).build());

        assertThat(LedgerChecks.parts(p.machine, GROUP, p.now))
                .hasToString("{DEAD_LETTERED=2, DELETED_BY_RETENTION=3}");
    }

    @Test
    void aCopyTakesADeletedOffsetIfThereIsNoOther() {
        p.produce(2);
        classic(ClassicAction.CLASSIC_OVERWRITE, 0);
        trimAll();

        encloseAndAdopt(copyOf(-1).toBuilder().setDead(true).build());

        assertThat(p.machine.deadLetters().scan(GROUP, 0, 10)).hasSize(1);
    }

    private void encloseAndAdopt(AdoptRequest copy) {
        long offset = p.committed(
                p.leader.adoption().enclose(copy, TestBatches.plain(1).bytes(), 0, p.now));
        p.committed(p.leader.adoption().adopt(copy.toBuilder().setOffset(offset).build(), true, 0, p.now));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateCopiesOfAcknowledgedMessagesMakeNeighborsUnknownInsteadOfAcknowledged(boolean dead) {
        mergeTallies(p);

        adoptTwo(p, dead);

        assertThat(LedgerChecks.parts(p.machine, GROUP, p.now))
                .hasToString(
                        dead
                                ? "{ACKNOWLEDGED=48, DEAD_LETTERED=2, LOST=48, UNKNOWN=2}"
                                : "{ACKNOWLEDGED=48, LOST=48, UNKNOWN=2, WAITING=2}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void belowLevel6TheLedgerOfLateCopiesIsTheOneThatOlderReplicasCompute(boolean afterInterruptedRedelivery) {
        TestPartition old = new TestPartition(PartitionLimits.DEFAULT, 5);
        mergeTallies(old);
        if (afterInterruptedRedelivery) {
            commitOnlyTheMarkOfARedelivery(old, 4);
        }

        adoptTwo(old, false);

        assertThat(LedgerChecks.parts(old.machine, GROUP, old.now))
                .hasToString("{ACKNOWLEDGED=49, LOST=49, WAITING=2}");
    }

    @Test
    void theMarkOfALateCopyDoesNotApplyToALaterCommit() {
        Ledger ledger = new Ledger();
        ledger.settle(Tally.all(Disposition.ACKNOWLEDGED, 0, 1));
        ledger.mark(Ledger.sentBackInDoubt(0));

        ledger.reopenSentBack(0);
        ledger.pass(0, 1, Disposition.SKIPPED);

        assertThat(ledger.dispositionsAt(0)).containsExactly(Disposition.SKIPPED);
    }

    /** A redelivery's mark can end an entry, and the leader can fail before the next one commits. */
    private static void commitOnlyTheMarkOfARedelivery(TestPartition partition, long offset) {
        partition.machine.stopLeading();
        EntryBuilder entry = new EntryBuilder(0, partition.now, 0);
        int group = new LoadedState(partition.state).state.groups.find(GROUP, 0).number();
        entry.add(new LedgerRecord.Mark(group, List.of(Tally.all(Disposition.ACKNOWLEDGED, offset, offset + 1))));
        assertThat(partition.commit(entry.build(), ++partition.term)).isTrue();
        partition.leaderChange();
    }

    /** Even offsets are acknowledged and odd ones lost, which is more than the ledger can keep apart. */
    private static void mergeTallies(TestPartition partition) {
        partition.produce(100);
        long lease = partition.receive(100).leases().get(0).leaseId();
        for (int offset = 0; offset < 100; offset += 2) {
            partition.ack(offset, 1, lease);
            AckRequest lost = AckRequest.newBuilder()
                    .setGroup(GROUP)
                    .addRuns(AckRun.newBuilder()
                            .setFirstOffset(offset + 1)
                            .setCount(1)
                            .setLeaseId(lease))
                    .build();
            partition.committed(partition.leader.decideLost(lost, partition.now));
        }
    }

    private void adoptTwo(TestPartition partition, boolean dead) {
        for (long offset : List.of(2L, 4L)) {
            AdoptRequest copy = copyOf(offset).toBuilder().setDead(dead).build();
            partition.committed(partition.leader.adoption().adopt(copy, false, 0, partition.now));
        }
    }

    @Test
    void aRetryThatNoFetchCanReachIsKeptAsADeadLetter() {
        p.produce(2);
        p.ack(1, 1, p.receive(2).leases().get(0).leaseId());
        trimAll();

        assertThat(pull(10)).isEmpty();
        assertThat(p.machine.deadLetters().scan(GROUP, 0, 10))
                .extracting(DeadLetter::note)
                .containsExactly(DeadLetter.NOTE_UNREACHABLE);
    }

    @Test
    void aRetryThatBecameACopyIsNoDeadLetterWhileTheGroupCatchesUp() {
        p.produce(1);
        p.receive(1);
        trimAll();
        p.produce(1);
        p.receive(1);
        classic(ClassicAction.CLASSIC_QUERY, 0);

        assertThat(p.committed(p.leader.adoption().removeResent(GROUP, List.of(0L), p.now)))
                .isOne();
        restart();

        assertThat(pull(10)).containsExactly(1L);
        assertThat(LedgerChecks.parts(p.machine, GROUP, p.now)).hasToString("{COMMITTED=2}");
        assertThat(p.machine.deadLetters().scan(GROUP, 0, 10)).isEmpty();
        assertThat(p.machine.trimmableRaftIndex()).isGreaterThan(1);
    }

    @Test
    void onlyConsumedCopiesFollowTheRetryTopicsOwnRetention() {
        p.produce(2);
        p.produce(2);
        classic(ClassicAction.CLASSIC_OVERWRITE, 3);
        Retention retention = new Retention(10, -1, 0, GROUP, 1_000);

        p.committed(p.leader.decideTrim(retention, p.now + 500));
        assertThat(p.machine.logStartOffset()).isEqualTo(2);
        p.committed(p.leader.decideTrim(retention, p.now + 1_500));
        assertThat(p.machine.logStartOffset()).isEqualTo(4);
    }
}
