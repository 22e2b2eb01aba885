package io.raftmq.broker.partition.decide.classic;

import static io.raftmq.client.wire.proto.ClassicAction.CLASSIC_ADVANCE;
import static io.raftmq.client.wire.proto.ClassicAction.CLASSIC_OVERWRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.PartitionJumps;
import io.raftmq.broker.partition.TestPartition;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.broker.partition.model.OffsetReuse;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicOrigin;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ReadFence;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The recovery cuts the partition at offset 10. Clients had read up to 15, and new messages lead up to 20. */
class LostPositionsTest {
    private final TestPartition p = new TestPartition();

    @BeforeEach
    void fill() {
        p.produce(10);
    }

    @Test
    void aGroupWithoutAnOffsetCannotContinueBeyondTheCut() {
        recover();
        p.refused(commit(by("a"), 15), ErrorCode.POSITION_RESET);
        assertThat(pull(own("a").setCommitOffset(15), 15)).isEqualTo(ErrorCode.POSITION_RESET);
        assertThat(queue().offset()).isEqualTo(-1);
        assertThat(p.leader.classic().reusedFrom("a", queue(), p.now)).hasValue(10);

        assertThat(pull(own("a"), 10)).isNull();
        failOver();
        assertThat(pull(own("a"), 15)).isNull();
        assertThat(p.committed(commit(by("a"), 15)).offset()).isEqualTo(15);
        assertThat(p.leader.classic().reusedFrom("a", queue(), p.now)).isEmpty();
    }

    @Test
    void aMemberThatReturnsAfterAnotherHasFollowedTheResetIsMovedToo() {
        p.committed(commit(by("late"), 8));
        recover();
        assertThat(pull(own("early"), 8)).isNull();
        assertThat(pull(own("early"), 20)).isNull();

        p.refused(commit(by(""), 15), ErrorCode.POSITION_RESET);
        p.refused(commit(by("late"), 15), ErrorCode.POSITION_RESET);
        assertThat(pull(own("late"), 15)).isEqualTo(ErrorCode.POSITION_RESET);
        p.committed(commit(by("early"), 12));
        assertThat(pull(own("late"), 12)).isNull();
    }

    @Test
    void aLatePushConsumerRepeatsWhatItMayHaveSentBackBeforeTheCut() {
        p.committed(commit(by("late"), 3));
        recover();
        assertThat(pull(own("early"), 3)).isNull();

        assertThat(pull(own("late").setCommitOffset(9), 9)).isEqualTo(ErrorCode.POSITION_RESET);
        p.refused(commit(by("late"), 9), ErrorCode.POSITION_RESET);
        assertThat(queue().offset()).isEqualTo(3);
        assertThat(pull(own("seeking"), 9)).isNull();

        assertThat(pull(own("late").setCommitOffset(3), 3)).isNull();
        assertThat(p.committed(commit(by("late"), 9)).offset()).isEqualTo(9);
    }

    @Test
    void aPushConsumerWhoseGroupLostItsOffsetRepeatsAYoungQueue() {
        recover();
        assertThat(pull(kept("seeking").setLite(true), 9)).isNull();
        assertThat(pull(kept("new"), 0)).isNull();
        assertThat(queue().offset()).isEqualTo(-1);

        p.refused(commit(by("a"), 9), ErrorCode.POSITION_RESET);
        assertThat(pull(kept("a").setCommitOffset(9), 9)).isEqualTo(ErrorCode.POSITION_RESET);
        assertThat(queue().offset()).isZero();
        assertThat(pull(kept("a"), 0)).isNull();
        assertThat(p.committed(commit(by("a"), 9)).offset()).isEqualTo(9);
    }

    @Test
    void itReturnsOnlyToTheGroupsFirstPullIfThatSurvived() {
        var first = ReadFence.newBuilder().setGroup("g").setClassic(kept("a"));
        p.leader.classic().onArrival(first.build(), 4, 1, () -> true, now());
        p.commitAll();
        recover();
        assertThat(pull(kept("a").setCommitOffset(9), 9)).isEqualTo(ErrorCode.POSITION_RESET);
        assertThat(queue().offset()).isEqualTo(4);
    }

    @Test
    void eachBroadcastingClientGoesBackOnceForEachRecovery() {
        recover();
        assertThat(pull(own("a").setBroadcast(true), 15)).isEqualTo(ErrorCode.POSITION_RESET);
        assertThat(pull(own("a").setBroadcast(true), 10)).isNull();
        failOver();
        assertThat(pull(own("a").setBroadcast(true), 15)).isNull();
        assertThat(pull(own("").setBroadcast(true), 15)).isEqualTo(ErrorCode.BUSY);
        assertThat(pull(own("b").setBroadcast(true), 15)).isEqualTo(ErrorCode.POSITION_RESET);

        recover();
        assertThat(pull(own("a").setBroadcast(true), 25)).isEqualTo(ErrorCode.POSITION_RESET);
    }

    @Test
    void givenOffsetsToolsAndVipCommitsOfPulledMessagesCount() {
        recover();
        p.refused(commit(by("").setVipPort(true), 15), ErrorCode.POSITION_RESET);
        assertThat(pull(own("new").setOwnOffset(false), 15)).isNull();
        assertThat(p.committed(commit(by("").setVipPort(true), 15)).offset()).isEqualTo(15);
        assertThat(p.committed(commit(by("").setAction(CLASSIC_OVERWRITE), 18)).offset())
                .isEqualTo(18);
    }

    @Test
    void theChecksEndADayAfterTheFirstEntryHoweverLongTheOutageWas() {
        p.now += 3 * OffsetReuse.RECENT_MS;
        recover();
        assertThat(pull(own("a"), 10)).isNull();
        p.now += OffsetReuse.RECENT_MS - 1;
        assertThat(pull(own("b"), 15)).isEqualTo(ErrorCode.POSITION_RESET);
        p.now++;
        assertThat(pull(own("b"), 15)).isNull();
        p.committed(commit(by("b"), 15));
        assertThat(queue().marks().verified()).isEmpty();
    }

    @Test
    void aFullListDoesNotMoveFurtherClientsForever() {
        recover();
        for (int i = 0; i <= LostPositions.MAX_VERIFIED; i++) {
            pull(own("client" + i), 10);
        }
        assertThat(queue().marks().verified()).hasSize(LostPositions.MAX_VERIFIED);
        assertThat(pull(own("client" + LostPositions.MAX_VERIFIED), 15)).isNull();
    }

    private void recover() {
        p.machine.stopLeading();
        p.term += PartitionJumps.TERMS;
        assertThat(p.commit(PartitionJumps.entry(true), p.term)).isTrue();
        failOver();
        p.produce(10);
    }

    private void failOver() {
        p.reload();
        p.leaderChange();
    }

    private static ClassicPull.Builder own(String client) {
        return ClassicPull.newBuilder().setClientId(client).setOwnOffset(true);
    }

    private static ClassicPull.Builder kept(String client) {
        return own(client).setOrigin(ClassicOrigin.CLASSIC_KEPT);
    }

    private static ClassicQueueRequest.Builder by(String client) {
        return ClassicQueueRequest.newBuilder()
                .setGroup("g")
                .setClientId(client)
                .setAction(CLASSIC_ADVANCE);
    }

    private Decision<ClassicQueue> commit(ClassicQueueRequest.Builder request, long offset) {
        return p.leader.classic().decide(request.setOffset(offset).build(), 1, now());
    }

    private ClassicQueue queue() {
        return p.committed(p.leader
                .classic()
                .decide(by("").setAction(ClassicAction.CLASSIC_QUERY).build(), 1, now()));
    }

    private ErrorCode pull(ClassicPull.Builder pull, long offset) {
        ReadFence fence = ReadFence.newBuilder().setGroup("g").setClassic(pull).build();
        p.leader.classic().onArrival(fence, offset, 1, () -> true, now());
        var refused = p.leader.classic().beforeAttempt(fence, offset, now());
        p.commitAll();
        return refused == null ? null : refused.code();
    }

    private Now now() {
        return new Now(p.now, 0);
    }
}
