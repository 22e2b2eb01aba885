package io.raftmq.broker.partition.decide;

import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.TestPartition;
import io.raftmq.broker.partition.decide.StuckMessageDecider.NextWanted;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.broker.partition.decide.common.QueueReaders.Holding;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StuckMessageTest {
    private final TestPartition p = new TestPartition();

    @BeforeEach
    void produce() {
        p.produce(10);
    }

    private ClassicQueue classic(ClassicAction action, long offset) {
        ClassicQueueRequest request = ClassicQueueRequest.newBuilder()
                .setGroup(GROUP)
                .setClientId("pod-1")
                .setAction(action)
                .setOffset(offset)
                .build();
        return p.committed(p.leader.classic().decide(request, 1, new Now(p.now, 0)));
    }

    private ClassicQueue commit(long offset) {
        return classic(ClassicAction.CLASSIC_ADVANCE, offset);
    }

    private Decision<Boolean> skipNext(long offset, long searchedFrom, long wanted) {
        return p.leader.stuck().skipNext(GROUP, offset, new NextWanted(searchedFrom, wanted), 1, p.now);
    }

    private void fetch(long from, long to) {
        p.leader.reads().readers().fetching(GROUP, "pod-1", from, p.now);
        p.leader.reads().readers().sent(GROUP, to, p.now);
    }

    private List<Long> letters() {
        return p.machine.deadLetters().scan(GROUP, 0, 10).stream()
                .map(DeadLetter::offset)
                .toList();
    }

    @Test
    void onlyTheNextWantedMessageIsSkippedAndOnlyOnce() {
        classic(ClassicAction.CLASSIC_LOCK, 0);
        commit(2);
        for (long other : new long[] {-1, 1, 2, 5, 10}) {
            p.refused(skipNext(other, 2, 4), ErrorCode.INVALID_ARGUMENT);
        }
        p.refused(skipNext(4, 3, 4), ErrorCode.BUSY);

        assertThat(p.committed(skipNext(4, 2, 4))).isTrue();
        p.reload();
        p.leaderChange();

        assertThat(p.committed(skipNext(4, 5, 5))).isFalse();
        assertThat(letters()).containsExactly(4L);
        assertThat(commit(9))
                .extracting(ClassicQueue::offset, ClassicQueue::resetPending, ClassicQueue::holder)
                .containsExactly(5L, true, "pod-1");
    }

    @Test
    void aSharedGroupKeepsItsOtherLeases() {
        p.receive(4);

        assertThat(p.committed(p.leader.stuck().skipOutstanding(GROUP, 2, p.now)))
                .isTrue();

        assertThat(p.committed(p.leader.stuck().skipOutstanding(GROUP, 2, p.now)))
                .isFalse();
        p.refused(p.leader.stuck().skipOutstanding(GROUP, 4, p.now), ErrorCode.INVALID_ARGUMENT);
        assertThat(letters()).containsExactly(2L);
        assertThat(p.machine.groups().backlog(GROUP, p.now).inFlight()).isEqualTo(3);
    }

    @Test
    void aGroupThatTookOverFromLeasesSkipsWhatTheyLeft() {
        p.receive(2);
        classic(ClassicAction.CLASSIC_QUERY, 0);

        for (long offset = 0; offset < 3; offset++) {
            assertThat(p.leader.stuck().position(GROUP)).isEqualTo(offset);
            assertThat(p.committed(skipNext(offset, offset, offset))).isTrue();
        }

        assertThat(letters()).containsExactly(0L, 1L, 2L);
        assertThat(p.machine.groups().lags()).containsEntry(GROUP, 7L);
    }

    @Test
    void aMessageThatWasSentBackLeavesTheOffsetAlone() {
        commit(5);

        assertThat(p.committed(p.leader.stuck().skipSentBack(GROUP, 3, 2, 1, p.now)))
                .isTrue();
        assertThat(p.committed(p.leader.stuck().skipSentBack(GROUP, 7, 1, 1, p.now)))
                .isTrue();

        assertThat(letters()).containsExactly(3L, 7L);
        assertThat(commit(6).offset()).isEqualTo(6);
    }

    @Test
    void aReaderIsStuckSinceItsLastProgressUntilItFallsSilent() {
        fetch(0, 2);
        commit(2);
        p.now += 20_000;
        assertThat(p.machine.holding(GROUP, p.now)).isEqualTo(new Holding("pod-1", 2, 0, 0));

        long since = p.now;
        fetch(2, 5);
        p.now += 20_000;
        fetch(5, 8);
        p.now += 20_000;
        commit(2);
        assertThat(p.machine.holding(GROUP, p.now + 20_000)).isEqualTo(new Holding("pod-1", 2, 6, since));
        assertThat(p.machine.holding(GROUP, p.now + 30_000)).isNull();

        p.leaderChange();
        commit(2);
        assertThat(p.machine.holding(GROUP, p.now)).isEqualTo(new Holding("pod-1", 2, 0, p.now));
    }
}
