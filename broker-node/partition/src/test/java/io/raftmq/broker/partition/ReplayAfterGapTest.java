package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.tuple;

import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.RecordSamples;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import io.raftmq.broker.partition.state.Changes;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.ReplayAfterGap;
import io.raftmq.client.wire.proto.AdoptRequest;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ExpiredTo;
import io.raftmq.client.wire.proto.StartFrom;
import io.raftmq.client.wire.proto.WhenExhausted;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.RetryPolicy;
import io.raftmq.store.Tombstone;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failed message that its group has committed past must survive the loss of an unrelated entry. */
class ReplayAfterGapTest {
    private static final ByteBuffer COPY = TestBatches.plain(1).bytes();

    private final TestPartition p = new TestPartition();
    private long lost;
    private long copies;

    @BeforeEach
    void fill() {
        p.produce(3);
    }

    @Test
    void everyRecordTypeHasARule() {
        for (PartitionRecord sample : RecordSamples.RECORDS) {
            PartitionState state = new LoadedState(p.state).state;
            state.overlay.writesTo(p.state.batch());
            ReplayAfterGap replay = new ReplayAfterGap(state, new HashMap<>(), (group, offset) -> false);
            replay.gap();
            assertThatCode(() -> replay.apply(sample, new PartitionState.At(9, 1, p.now, 0, 1_000), Changes.NONE))
                    .as("%s", sample)
                    .doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAdoptedRetryIsDelivered(boolean groupBeginsAfterGap) {
        if (!groupBeginsAfterGap) {
            commit(3);
        }
        loseAnEntry();
        commit(3);
        adopt(1, false);

        assertThat(salvaged().receive(10).leases())
                .extracting(LeasedRun::firstOffset, LeasedRun::count, LeasedRun::attempt)
                .containsExactly(tuple(1L, 1, 3));
    }

    @Test
    void aRetryWhoseCommitWasLostIsDeliveredOnce() {
        commit(0);
        commit(3);
        lost = p.index;
        adopt(1, false);

        assertThat(salvaged().receive(10).leases())
                .extracting(LeasedRun::firstOffset, LeasedRun::count)
                .containsExactly(tuple(0L, 3));
    }

    @Test
    void anAdoptedDeadLetterStays() {
        commit(3);
        loseAnEntry();
        adopt(1, true);

        assertThat(salvaged().machine.deadLetters().scan(GROUP, 0, 10))
                .extracting(DeadLetter::offset)
                .containsExactly(1L);
    }

    @Test
    void anEnclosedRetryIsDelivered() {
        commit(3);
        trimAll();
        loseAnEntry();
        long entry = enclose(1);

        assertThat(salvaged().receive(10).batches())
                .extracting(QueueEntry::raftIndex)
                .containsExactly(entry);
    }

    @Test
    void anEnclosedRetryReplacesOneWhoseAckWasDropped() {
        commit(3);
        trimAll();
        enclose(1);
        loseAnEntry();
        p.ack(1, 1, p.receive(1).leases().get(0).leaseId());
        long entry = enclose(1);

        assertThat(salvaged().receive(10).batches())
                .extracting(QueueEntry::raftIndex)
                .containsExactly(entry);
    }

    @Test
    void anEnclosedRetryWhoseOffsetIsRetainedAgainIsAlsoADeadLetter() {
        commit(3);
        loseAnEntry();
        trimAll();
        long entry = enclose(1);

        TestPartition after = salvaged();
        assertThat(after.machine.deadLetters().scan(GROUP, 0, 10))
                .extracting(letter -> letter.at().raftIndex())
                .containsExactly(entry);
        assertThat(after.receive(10).leases())
                .extracting(LeasedRun::firstOffset)
                .containsExactly(1L);
    }

    @Test
    void noCommitPassesAnAdoptedDeadLetterThatWasDropped() {
        commit(0);
        loseAnEntry();
        adopt(1, true);
        commit(3);

        assertThat(salvaged().machine.groups().committed(GROUP).offset()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noTakeoverPassesADeadLetterThatWasDropped(boolean trimmed) {
        p.settings = new GroupSettings(
                new RetryPolicy.Ladder(List.of(0L)),
                1,
                WhenExhausted.EXHAUSTED_DEAD_LETTER,
                900_000,
                3_600_000,
                ExpiredTo.EXPIRED_NOWHERE);
        long lease = p.receive(3).leases().get(0).leaseId();
        p.ack(1, 2, lease);
        if (trimmed) {
            trimAll();
        }
        loseAnEntry();
        p.change(0, 1, lease, 0, true);
        commit(3);

        TestPartition after = salvaged();
        after.now += 60_000;
        assertThat(after.receive(10).leases())
                .extracting(LeasedRun::firstOffset)
                .containsExactly(0L);
    }

    @Test
    void aGroupThatBeganAfterTheGapGetsItsRedelivery() {
        loseAnEntry();
        p.committed(p.leader.decideReceive(
                p.receiveRequest(1).setStart(StartFrom.START_LATEST).build(), p.now));
        p.committed(p.leader.decideRedeliver(GROUP, 1, new RedeliveryId(1, 1), p.now));

        assertThat(salvaged().receive(10).leases())
                .extracting(LeasedRun::firstOffset)
                .containsExactly(1L);
    }

    private void commit(long offset) {
        commit(GROUP, offset);
    }

    private void commit(String group, long offset) {
        ClassicQueueRequest request = ClassicQueueRequest.newBuilder()
                .setGroup(group)
                .setAction(ClassicAction.CLASSIC_OVERWRITE)
                .setOffset(offset)
                .build();
        p.committed(p.leader.classic().decide(request, 0, new Now(p.now, 0)));
    }

    private void loseAnEntry() {
        commit("other", 3);
        lost = p.index;
    }

    private void trimAll() {
        p.now += 10;
        p.committed(p.leader.decideTrim(new Retention(1, -1, 0), p.now));
    }

    private AdoptRequest copyOf(long offset, boolean dead) {
        return AdoptRequest.newBuilder()
                .setGroup(GROUP)
                .setOffset(offset)
                .setAttempts(2)
                .setDead(dead)
                .setIdLow(++copies)
                .build();
    }

    private void adopt(long offset, boolean dead) {
        assertThat(p.committed(p.leader.adoption().adopt(copyOf(offset, dead), false, 0, p.now)))
                .isTrue();
    }

    /** Returns the Raft index of the copy. */
    private long enclose(long offset) {
        AdoptRequest copy = copyOf(offset, false);
        assertThat(p.committed(p.leader.adoption().enclose(copy, COPY.duplicate(), 0, p.now)))
                .isEqualTo(offset);
        long entry = p.index;
        assertThat(p.committed(p.leader.adoption().adopt(copy, true, 0, p.now))).isTrue();
        return entry;
    }

    private TestPartition salvaged() {
        TestPartition after = new TestPartition();
        PartitionSalvage salvage = new PartitionSalvage(after.state);
        TestState.Batch batch = after.state.batch();
        for (long index = 1; index <= p.index; index++) {
            salvage.replay(index, p.term, index == lost ? Tombstone.payload() : p.log.get(index), batch);
        }
        batch.commit();
        after.index = p.index;
        after.now = p.now;
        after.reload();
        after.leaderChange();
        LedgerChecks.assertBalanced(after.machine);
        return after;
    }
}
