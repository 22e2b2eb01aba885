package io.raftmq.broker.partition.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.TestPartition;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.model.deadletter.DeadReason;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AcquireRequest;
import io.raftmq.client.wire.proto.AddDeadLetterRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OwnerDeadLetterTest {
    private final TestPartition p = new TestPartition();

    @BeforeEach
    void owned() {
        p.produce(10);
        acquire(1);
        commit(2);
    }

    private void acquire(long epoch) {
        p.committed(p.leader.decideAcquire(
                AcquireRequest.newBuilder().setGroup("g").setEpoch(epoch).build(), 1, p.now));
    }

    private void commit(long offset) {
        p.committed(p.leader.decideCommitOffset(
                CommitOffsetRequest.newBuilder()
                        .setGroup("g")
                        .setEpoch(1)
                        .setOffset(offset)
                        .build(),
                1,
                p.now));
    }

    private Decision<Boolean> add(long offset, long epoch) {
        return p.leader.decideAddDeadLetter(
                AddDeadLetterRequest.newBuilder()
                        .setGroup("g")
                        .setOffset(offset)
                        .setEpoch(epoch)
                        .setAttempts(3)
                        .setFailingForMs(500)
                        .setNote("why")
                        .build(),
                p.now);
    }

    @Test
    void aMessageHasOneLetterAndTheGroupStaysWhereItWas() {
        Decision.Await<Boolean> first = p.waiting(add(4, 1));
        assertThat(p.waiting(add(4, 1)).answer())
                .as("a repeat waits for the first")
                .isFalse();
        assertThat(p.committed(first)).isTrue();
        p.reload();
        p.leaderChange();
        acquire(2);
        assertThat(p.committed(add(4, 2))).isFalse();
        assertThat(p.machine.deadLetters().scan("g", 0, 10))
                .singleElement()
                .satisfies(letter -> assertThat(letter)
                        .isEqualTo(new DeadLetter(0, 4, letter.at(), DeadReason.FAILED, 3, p.now - 500, p.now, "why")));
        assertThat(p.machine.groups().shared("g")).isNull();
        assertThat(p.machine.groups().lags()).containsEntry("g", 8L);
    }

    @Test
    void itIsFencedLikeACommit() {
        acquire(2);
        p.refused(add(4, 1), ErrorCode.FENCED);
        p.refused(add(4, 0), ErrorCode.INVALID_ARGUMENT);
        p.refused(add(10, 2), ErrorCode.INVALID_ARGUMENT);
        p.committed(p.leader.decideResetOffset(
                ResetOffsetRequest.newBuilder().setGroup("g").setOffset(0).build(), GroupMode.QUEUE_BOUND, 1, p.now));
        p.refused(add(4, 2), ErrorCode.POSITION_RESET);
        assertThat(p.machine.deadLetters().held("g")).isZero();
    }

    @Test
    void aLateRepeatDoesNotBringBackADeletedLetter() {
        p.committed(add(4, 1));
        commit(5);
        assertThat(p.committed(p.leader.decideDropLetters("g", List.of(0L), p.now)))
                .isEqualTo(1);
        assertThat(p.committed(add(4, 1))).isFalse();
    }

    @Test
    void aLetterOutlivesTheTopicsRetentionUntilItsOwnEnds() {
        p.committed(add(4, 1));
        p.committed(p.leader.decideTrim(new Retention(0, -1, 0), p.now + 1));
        p.refused(add(5, 1), ErrorCode.MESSAGE_GONE);
        assertThat(p.machine.stories().entry(4)).isNotNull();
        p.now += 3_600_001;
        p.leader.decideOverdue(p.now);
        p.commitAll();
        assertThat(p.machine.stories().entry(4)).isNull();
    }
}
