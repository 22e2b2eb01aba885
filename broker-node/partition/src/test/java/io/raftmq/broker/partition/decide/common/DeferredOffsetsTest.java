package io.raftmq.broker.partition.decide.common;

import static io.raftmq.client.wire.proto.ClassicAction.CLASSIC_ADVANCE;
import static io.raftmq.client.wire.proto.ClassicAction.CLASSIC_LOCK;
import static io.raftmq.client.wire.proto.ClassicAction.CLASSIC_SEEK;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.TestBatches;
import io.raftmq.broker.partition.TestPartition;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DeferredOffsetsTest {
    private static final String GROUP = TestPartition.GROUP;
    private static final long MAX_WAIT_MS = 4_000;

    private final TestPartition p = new TestPartition();

    @BeforeEach
    void storeTwoAndDeferFive() {
        p.produce(5);
        p.produce(200);
        commit(GROUP, 2);
        commit(GROUP, 5);
        assertThat(stored(GROUP)).isEqualTo(2);
    }

    @Test
    void laterCommitsDoNotPostponeTheDeadline() {
        p.now += MAX_WAIT_MS - 1;
        commit(GROUP, 7);
        commit(GROUP, 6);
        assertThat(endRound()).isEqualTo(1);
        assertThat(stored(GROUP)).isEqualTo(2);

        p.now++;
        assertThat(endRound()).isEqualTo(Long.MAX_VALUE);
        assertThat(stored(GROUP)).isEqualTo(7);
    }

    @Test
    void threeGroupsOnALiveQueueNeedNoEntryOfTheirOwn() {
        List<String> groups = List.of("a", "b", "c");
        groups.forEach(group -> commit(group, p.machine.endOffset()));
        long before = p.index;
        for (int i = 0; i < 100; i++) {
            p.now += 400;
            p.leader.decideProduce(TestBatches.plain(1), p.now);
            endRound();
            for (String group : groups) {
                commit(group, p.machine.endOffset());
                assertThat(p.machine.endOffset() - stored(group)).isBetween(1L, 3L);
            }
        }
        assertThat(p.index - before).isEqualTo(100);
    }

    @ParameterizedTest
    @EnumSource(names = {"CLASSIC_ADVANCE", "CLASSIC_SEEK", "CLASSIC_QUERY", "CLASSIC_LOCK", "CLASSIC_UNLOCK"})
    void anAwaitedRequestWaitsUntilTheOffsetIsStored(ClassicAction action) {
        assertThat(p.committed(p.waiting(decide(GROUP, action, 5, false))).offset())
                .isEqualTo(5);
        assertThat(stored(GROUP)).isEqualTo(5);
    }

    @Test
    void aSeekBackIsStoredAtOnce() {
        p.committed(decide(GROUP, CLASSIC_SEEK, 2, true));
        assertThat(storedAtDeadline()).isEqualTo(2);
        p.committed(decide(GROUP, CLASSIC_SEEK, 1, true));
        assertThat(stored(GROUP)).isEqualTo(1);
    }

    @Test
    void anOrderlyCommitIsStoredAtOnce() {
        p.committed(decide(GROUP, CLASSIC_LOCK, 0, false));
        commit(GROUP, 6);
        assertThat(stored(GROUP)).isEqualTo(6);
    }

    @Test
    void aBacklogIsCommittedOnceASecond() {
        commit(GROUP, 150);
        assertThat(stored(GROUP)).isEqualTo(2);
        p.now += DeferredOffsets.INTERVAL_MS;
        commit(GROUP, 151);
        assertThat(stored(GROUP)).isEqualTo(151);
    }

    @Test
    void nothingIsDeferredDuringAHandover() {
        p.leader.deferredOffsets().suspend(now());
        endRound();
        assertThat(stored(GROUP)).isEqualTo(5);
        commit(GROUP, 6);
        assertThat(stored(GROUP)).isEqualTo(6);
    }

    @Test
    void aResetWinsEvenIfItIsToTheStoredOffset() {
        var reset = ResetOffsetRequest.newBuilder().setGroup(GROUP).setOffset(2);
        p.committed(p.leader.decideResetOffset(reset.build(), GroupMode.QUEUE_BOUND, 1, p.now));
        assertThat(storedAtDeadline()).isEqualTo(2);
    }

    @Test
    void aRecreatedGroupDoesNotInheritTheOffset() {
        p.committed(p.leader.decideDeleteGroup(GROUP, p.now));
        commit(GROUP, 2);
        assertThat(storedAtDeadline()).isEqualTo(2);
    }

    @Test
    void aTakeoverContinuesAtTheDeferredOffset() {
        p.committed(p.leader.decideReceive(
                p.receiveRequest(1).setSubscriptionVersion(2).build(), p.now));
        assertThat(p.machine.groups().shared(GROUP).cursor()).isEqualTo(6);
    }

    @Test
    void retentionDoesNotCountItsMessagesAsSkipped() {
        var trimmed = p.committed(p.leader.decideTrim(new Retention(-1, -1, p.index), p.now));
        assertThat(p.machine.logStartOffset()).isEqualTo(5);
        assertThat(trimmed.skipped()).isEmpty();
    }

    private void commit(String group, long offset) {
        decide(group, CLASSIC_ADVANCE, offset, true);
        endRound();
    }

    private Decision<ClassicQueue> decide(String group, ClassicAction action, long offset, boolean unawaited) {
        var request = ClassicQueueRequest.newBuilder()
                .setGroup(group)
                .setClientId("client")
                .setAction(action)
                .setOffset(offset)
                .setUnawaited(unawaited);
        return p.leader.classic().decide(request.build(), 1, now());
    }

    private long endRound() {
        long leftMs = p.leader.deferredOffsets().storeDue(MAX_WAIT_MS, now());
        p.commitAll();
        return leftMs;
    }

    private long storedAtDeadline() {
        p.now += MAX_WAIT_MS;
        endRound();
        return stored(GROUP);
    }

    private long stored(String group) {
        return p.machine.groups().committed(group).offset();
    }

    private Now now() {
        return new Now(p.now, p.now);
    }
}
