package io.raftmq.broker.partition.decide.classic;

import static io.raftmq.client.wire.proto.ClassicAction.CLASSIC_ADVANCE;
import static io.raftmq.client.wire.proto.ClassicAction.CLASSIC_LOCK;
import static io.raftmq.client.wire.proto.ClassicAction.CLASSIC_OVERWRITE;
import static io.raftmq.client.wire.proto.ClassicAction.CLASSIC_QUERY;
import static io.raftmq.client.wire.proto.ClassicAction.CLASSIC_SEEK;
import static io.raftmq.client.wire.proto.ClassicAction.CLASSIC_UNLOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.TestPartition;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicFilters;
import io.raftmq.client.wire.proto.ClassicOrigin;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ReadFence;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClassicDeciderTest {
    private final TestPartition p = new TestPartition();
    private long leadingMs;

    @BeforeEach
    void fill() {
        p.produce(10);
    }

    private Now now() {
        return new Now(p.now, leadingMs);
    }

    private Decision<ClassicQueue> decide(ClassicAction action, String client, long offset) {
        ClassicQueueRequest request = ClassicQueueRequest.newBuilder()
                .setGroup("g")
                .setAction(action)
                .setClientId(client)
                .setOffset(offset)
                .build();
        return p.leader.classic().decide(request, 1, now());
    }

    private long commit(ClassicAction action, long offset) {
        return p.committed(decide(action, "a", offset)).offset();
    }

    private String lock(String client) {
        return p.committed(decide(CLASSIC_LOCK, client, 0)).holder();
    }

    private ErrorCode pull(String client, long offset, long commitOffset) {
        ReadFence fence = ReadFence.newBuilder()
                .setGroup("g")
                .setClassic(ClassicPull.newBuilder()
                        .setClientId(client)
                        .setCommitOffset(commitOffset)
                        .setOrigin(commitOffset > 0 ? ClassicOrigin.CLASSIC_KEPT : ClassicOrigin.CLASSIC_CHOSEN))
                .build();
        p.leader.classic().onArrival(fence, offset, 1, () -> true, now());
        var refused = p.leader.classic().beforeAttempt(fence, offset, now());
        p.commitAll();
        return refused == null ? null : refused.code();
    }

    private void reset(long offset) {
        ResetOffsetRequest request =
                ResetOffsetRequest.newBuilder().setGroup("g").setOffset(offset).build();
        p.committed(p.leader.decideResetOffset(request, GroupMode.QUEUE_BOUND, 1, p.now));
    }

    private void failOver() {
        p.reload();
        p.leader = p.machine.startLeading(++p.term);
        leadingMs = 0;
    }

    private static ClassicFilters filter(int own) {
        return ClassicFilters.newBuilder()
                .setSplit(true)
                .setOwn(own)
                .addOthers(3 - own)
                .build();
    }

    private ClassicQueue split(ClassicAction action, String client, int filter, long offset) {
        ClassicQueueRequest request = ClassicQueueRequest.newBuilder()
                .setGroup("g")
                .setAction(action)
                .setClientId(client)
                .setOffset(offset)
                .setFilters(filter(filter))
                .build();
        return p.committed(p.leader.classic().decide(request, 1, now()));
    }

    private boolean mayPull(String client, int filter, long offset) {
        ReadFence fence = ReadFence.newBuilder()
                .setGroup("g")
                .setClassic(ClassicPull.newBuilder().setClientId(client).setFilters(filter(filter)))
                .build();
        p.leader.classic().onArrival(fence, offset, 1, () -> true, now());
        var refused = p.leader.classic().beforeAttempt(fence, offset, now());
        p.commitAll();
        return refused == null;
    }

    @Test
    void aSplitQueueStoresItsSlowestFilter() {
        assertThat(mayPull("a", 1, 2)).isTrue();
        assertThat(split(CLASSIC_ADVANCE, "a", 1, 9).offset()).isEqualTo(9);
        assertThat(commit(CLASSIC_QUERY, 0)).isEqualTo(2);
        assertThat(mayPull("a", 2, 9)).as("after a change of filter").isFalse();
        assertThat(split(CLASSIC_ADVANCE, "a", 2, 9).offset()).isEqualTo(2);
        assertThat(mayPull("b", 2, 2)).isTrue();
        split(CLASSIC_ADVANCE, "b", 2, 5);

        failOver();
        assertThat(split(CLASSIC_ADVANCE, "a", 1, 10).offset()).isEqualTo(5);
        assertThat(mayPull("a", 1, 5)).isTrue();
        assertThat(mayPull("b", 2, 5)).isTrue();

        reset(1);
        assertThat(mayPull("a", 1, 1)).isTrue();
        assertThat(mayPull("b", 2, 5)).as("a reset reaches each filter").isFalse();
        assertThat(split(CLASSIC_ADVANCE, "b", 2, 5).offset()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aSplitStartsAtAChosenOffsetUnderANewLeader(int level) {
        p.featureLevel = level;
        failOver();
        assertThat(mayPull("a", 1, 7)).isTrue();
        assertThat(commit(CLASSIC_QUERY, 0)).isEqualTo(7);
    }

    private boolean awaitsFirstPull(long offset) {
        ReadFence continuing = ReadFence.newBuilder()
                .setGroup("g")
                .setClassic(ClassicPull.newBuilder().setOrigin(ClassicOrigin.CLASSIC_KEPT))
                .build();
        return p.leader
                        .classic()
                        .onArrival(continuing, offset, 1, () -> true, now())
                        .awaited()
                != null;
    }

    @Test
    void aSplitStartsWhereTheGroupBeganUnderAFormerLeader() {
        assertThat(awaitsFirstPull(4)).isTrue();
        p.commitAll();
        failOver();

        assertThat(awaitsFirstPull(4)).isFalse();
        assertThat(commit(CLASSIC_QUERY, 0)).isEqualTo(-1);
        assertThat(mayPull("a", 1, 7)).isFalse();
        assertThat(mayPull("a", 1, 4)).isTrue();
    }

    @Test
    void aClientThatReturnsToAFilterBeginsAtItsPositionAgain() {
        assertThat(mayPull("a", 1, 2)).isTrue();
        assertThat(mayPull("b", 2, 2)).isTrue();
        split(CLASSIC_ADVANCE, "b", 2, 9);
        assertThat(split(CLASSIC_QUERY, "a", 2, 0).offset()).isEqualTo(9);

        assertThat(split(CLASSIC_ADVANCE, "a", 1, 9).offset()).isEqualTo(2);
        assertThat(mayPull("a", 1, 9)).isFalse();
    }

    @Test
    void commitsFromBeforeAMoveAreIgnoredWhateverOthersCommit() {
        assertThat(mayPull("b", 2, 2)).isTrue();
        var request = ClassicQueueRequest.newBuilder().setGroup("g").setFilters(filter(1));
        p.committed(p.leader.classic().decide(request.clone().setMovedFrom(8).build(), 1, now()));
        assertThat(mayPull("a", 1, 2)).isTrue();

        split(CLASSIC_SEEK, "b", 2, 9);
        request.setClientId("standby").setAction(CLASSIC_SEEK).setOffset(9).setOnlyIfHolder(true);
        p.committed(p.leader.classic().decide(request.build(), 1, now()));
        assertThat(split(CLASSIC_SEEK, "a", 1, 8).offset()).isEqualTo(2);
    }

    @Test
    void aSplitQueueHasALockForEachFilter() {
        assertThat(split(CLASSIC_LOCK, "a", 1, 0).holder()).isEqualTo("a");
        assertThat(split(CLASSIC_LOCK, "b", 2, 0).holder()).isEqualTo("b");
        assertThat(split(CLASSIC_LOCK, "c", 1, 0).holder()).isEqualTo("a");
        assertThat(mayPull("c", 1, 0)).isFalse();
        leadingMs += ClassicDecider.LOCK_MS;
        assertThat(split(CLASSIC_LOCK, "c", 1, 0).holder()).isEqualTo("c");
    }

    @Test
    void aStableMembersLockOutlastsTheCanary() {
        decide(ClassicQueueRequest.newBuilder()
                .setAction(CLASSIC_LOCK)
                .setClientId("a")
                .setFilters(filter(1).toBuilder().setOwn(7).setDeclared(1)));

        assertThat(split(CLASSIC_LOCK, "b", 1, 0).holder()).isEqualTo("a");
    }

    private ClassicQueue decide(ClassicQueueRequest.Builder request) {
        return p.committed(p.leader.classic().decide(request.setGroup("g").build(), 1, now()));
    }

    private void move(long from, long to) {
        reset(to);
        decide(ClassicQueueRequest.newBuilder().setMovedFrom(from));
        assertThat(pull("a", to, 0)).isNull();
    }

    @Test
    void aCommitFromBeforeAMoveIsIgnoredAtAnyTimeAndByAnyLeader() {
        move(8, 1);
        assertThat(commit(CLASSIC_SEEK, 7)).isEqualTo(1);
        leadingMs += 3_600_000;
        assertThat(commit(CLASSIC_SEEK, 8)).isEqualTo(1);
        failOver();
        pull("a", 10, 0);
        assertThat(commit(CLASSIC_SEEK, 8)).isEqualTo(1);

        assertThat(commit(CLASSIC_SEEK, 3))
                .as("may be from an earlier move or seek")
                .isEqualTo(1);
        assertThat(commit(CLASSIC_SEEK, 4)).as("no old commit follows a fall").isEqualTo(4);
        failOver();
        assertThat(commit(CLASSIC_SEEK, 8)).isEqualTo(8);
    }

    @Test
    void commitsCountAgainOnceTheyFollowTheNewPulls() {
        move(9, 1);
        for (int offset = 2; offset <= 5; offset++) {
            assertThat(commit(CLASSIC_SEEK, offset)).as("not pulled again yet").isEqualTo(1);
        }
        pull("a", 9, 0);
        assertThat(commit(CLASSIC_SEEK, 6)).isEqualTo(1);
        assertThat(commit(CLASSIC_SEEK, 7)).isEqualTo(1);
        assertThat(commit(CLASSIC_SEEK, 8)).isEqualTo(8);
    }

    @Test
    void aConsumerThatStartsAfterAMoveIsBelieved() {
        move(8, 1);
        var restarted = ClassicQueueRequest.newBuilder().setConnection("new");
        decide(restarted);
        assertThat(decide(restarted.setAction(CLASSIC_SEEK).setOffset(8)).offset())
                .isEqualTo(8);
    }

    @Test
    void onlyASeekUndoesASkip() {
        move(6, 10);
        failOver();
        pull("a", 10, 0);
        for (int offset = 2; offset <= 6; offset++) {
            assertThat(commit(CLASSIC_SEEK, offset)).isEqualTo(10);
        }
        pull("a", 4, 0);
        assertThat(commit(CLASSIC_SEEK, 6)).isEqualTo(6);
    }

    private void splitWithOneFilterAhead() {
        assertThat(mayPull("a", 1, 2)).isTrue();
        split(CLASSIC_ADVANCE, "a", 1, 9);
    }

    private long commitAsOnlyFilter(int filter, long offset) {
        return decide(ClassicQueueRequest.newBuilder()
                        .setAction(CLASSIC_ADVANCE)
                        .setClientId("a")
                        .setOffset(offset)
                        .setFilters(ClassicFilters.newBuilder().setOwn(filter)))
                .offset();
    }

    @Test
    void aFailoverAsASplitEndsSkipsNothing() {
        splitWithOneFilterAhead();
        failOver();

        assertThat(commitAsOnlyFilter(2, 9)).isEqualTo(2);
        assertThat(commit(CLASSIC_ADVANCE, 9))
                .as("through a node that never saw the split")
                .isEqualTo(2);
        assertThat(pull("a", 9, 0)).isEqualTo(ErrorCode.POSITION_RESET);
        assertThat(pull("a", 2, 0)).isNull();
        assertThat(commit(CLASSIC_ADVANCE, 9)).isEqualTo(9);
    }

    @Test
    void aSplitEndsWithoutRepeatsForTheFilterThatRemains() {
        splitWithOneFilterAhead();
        assertThat(commitAsOnlyFilter(1, 9)).isEqualTo(9);
        assertThat(commit(CLASSIC_ADVANCE, 10)).isEqualTo(10);
        assertThat(pull("a", 10, 0)).isNull();
    }

    @Test
    void aLockHoldsWhenASplitBegins() {
        lock("a");
        assertThat(split(CLASSIC_LOCK, "c", 1, 0).holder()).isEqualTo("a");
        split(CLASSIC_ADVANCE, "a", 1, 0);
        assertThat(split(CLASSIC_LOCK, "c", 1, 0).holder()).isEqualTo("a");
        assertThat(split(CLASSIC_LOCK, "b", 2, 0).holder()).isEqualTo("b");
    }

    @Test
    void aFiltersLockOutlastsAResetAFailoverAndTheSplit() {
        String holder = "a;=%\u0001 é";
        split(CLASSIC_LOCK, holder, 1, 0);
        reset(0);
        failOver();
        assertThat(split(CLASSIC_LOCK, "c", 1, 0).holder()).isEqualTo(holder);
        assertThat(lock("c")).isNotEqualTo("c");

        p.committed(decide(CLASSIC_UNLOCK, holder, 0));
        assertThat(lock("c")).isEqualTo("c");
    }

    @Test
    void onlyASeekGoesBack() {
        assertThat(commit(CLASSIC_QUERY, 0)).isEqualTo(-1);
        assertThat(commit(CLASSIC_ADVANCE, 6)).isEqualTo(6);
        assertThat(commit(CLASSIC_ADVANCE, 4)).isEqualTo(6);
        assertThat(commit(CLASSIC_SEEK, 2)).isEqualTo(2);
        p.refused(decide(CLASSIC_ADVANCE, "a", 11), ErrorCode.OFFSET_OUT_OF_RANGE);
        p.refused(decide(CLASSIC_SEEK, "a", -1), ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void aQueryWaitsForACommitInFlight() {
        p.waiting(decide(CLASSIC_ADVANCE, "a", 7));
        assertThat(p.waiting(decide(CLASSIC_QUERY, "b", 0)).answer().offset()).isEqualTo(7);
    }

    @Test
    void theOffsetOfEveryPullCounts() {
        pull("a", 5, 3);
        long index = p.index;
        pull("a", 6, 4);
        pull("a", 7, 5);
        assertThat(p.index).isEqualTo(index);
        assertThat(commit(CLASSIC_QUERY, 0)).isEqualTo(5);
    }

    @Test
    void aFirstOffsetIsStoredEvenRightAfterTheFirstPull() {
        assertThat(awaitsFirstPull(0)).isTrue();
        p.commitAll();
        p.now += 500;
        pull("a", 3, 2);

        failOver();
        assertThat(commit(CLASSIC_QUERY, 0)).isEqualTo(2);
    }

    @Test
    void orderlyPullsCommitOnceASecond() {
        lock("a");
        p.now += 1_000;
        pull("a", 5, 3);
        pull("a", 6, 4);
        assertThat(commit(CLASSIC_QUERY, 0)).isEqualTo(3);
        p.now += 1_000;
        pull("a", 7, 5);
        assertThat(commit(CLASSIC_QUERY, 0)).isEqualTo(5);
    }

    @Test
    void aLockFencesOtherClientsUntilItIsReleased() {
        assertThat(lock("a")).isEqualTo("a");
        assertThat(lock("b")).isEqualTo("a");
        assertThat(pull("b", 0, 0)).isEqualTo(ErrorCode.FENCED);
        assertThat(pull("a", 0, 0)).isNull();
        p.refused(decide(CLASSIC_ADVANCE, "b", 3), ErrorCode.FENCED);
        assertThat(p.committed(decide(CLASSIC_UNLOCK, "b", 0)).holder()).isEqualTo("a");

        p.committed(decide(CLASSIC_UNLOCK, "a", 0));
        assertThat(lock("b")).isEqualTo("b");
    }

    @Test
    void renewalsWriteNothingAndALockExpiresAMinuteAfterTheLast() {
        lock("a");
        long index = p.index;
        leadingMs = 20_000;
        lock("a");
        assertThat(p.index).isEqualTo(index);

        leadingMs = 79_999;
        assertThat(lock("b")).isEqualTo("a");
        leadingMs = 80_000;
        assertThat(pull("b", 0, 0)).isNull();
        assertThat(lock("b")).isEqualTo("b");
        assertThat(lock("a")).isEqualTo("b");
    }

    @Test
    void aNewLeaderCountsFromItsOwnStart() {
        lock("a");
        p.now += 600_000;
        failOver();
        leadingMs = 59_999;
        assertThat(lock("b")).isEqualTo("a");
        leadingMs = 60_000;
        assertThat(lock("b")).isEqualTo("b");
    }

    @Test
    void leaderChangesDoNotProlongADeadOwnersLock() {
        lock("dead");
        for (int change = 0; change < 2; change++) {
            leadingMs += 20_000;
            assertThat(lock("b")).isEqualTo("dead");
            failOver();
        }
        leadingMs = 19_999;
        assertThat(lock("b")).isEqualTo("dead");
        leadingMs = 20_000;
        assertThat(lock("b")).isEqualTo("b");
    }

    private void lead(int seconds) {
        for (int i = 0; i < seconds; i++) {
            leadingMs += 1_000;
            p.leader.classic().ageLocks(now());
            p.commitAll();
        }
    }

    @Test
    void aLockAgesUnderEachLeaderThoughNobodyAsksForIt() {
        lock("dead");
        lead(30);
        for (int change = 0; change < 3; change++) {
            failOver();
            lead(12);
        }
        assertThat(lock("b")).isEqualTo("b");
    }

    @Test
    void aLockThatIsRenewedInTimeCostsNoEntries() {
        lock("a");
        long index = p.index;
        for (int renewal = 0; renewal < 5; renewal++) {
            lead(20);
            lock("a");
        }
        assertThat(p.index).isEqualTo(index);
    }

    @Test
    void noLockEndsWithinAMinuteOfItsRenewal() {
        long seed = Long.getLong("chaos.seed", 1);
        Random random = new Random(seed);
        String holder = lock("a");
        int unrenewed = 0;
        for (int step = 0; step < 1_000; step++) {
            int seconds = random.nextInt(20);
            lead(seconds);
            unrenewed += seconds;
            p.now += random.nextInt(600_000);
            String client = List.of("a", "b", "c").get(random.nextInt(3));
            if (random.nextInt(3) == 0) {
                decide(CLASSIC_LOCK, client, 0); // its entry is lost
                failOver();
            } else if (lock(client).equals(client)) {
                assertThat(client.equals(holder) || unrenewed >= 60)
                        .as("seed %d, step %d", seed, step)
                        .isTrue();
                holder = client;
                unrenewed = 0;
            }
        }
    }

    @Test
    void belowFeatureLevel5ANoteHasNoNewMarks() {
        p.featureLevel = 4;
        lock("a");
        lead(30);
        lock("b");
        assertThat(awaitsFirstPull(0)).isFalse();
        reset(2);
        assertThat(pull("a", 2, 2)).isNull();
        assertThat(p.machine.groups().committed("g").metadata()).isEqualTo("current;a");
    }

    @Test
    void anExpiredLockDoesNotReturnWithANewLeaderOnceTheGroupHasCommitted() {
        lock("dead");
        leadingMs = 60_000;
        commit(CLASSIC_ADVANCE, 3);

        failOver();

        assertThat(pull("a", 3, 0)).isNull();
    }

    @Test
    void aResetKeepsTheLockAndDropsCommitsUntilItsOffsetIsPulled() {
        lock("a");
        commit(CLASSIC_ADVANCE, 8);
        reset(2);
        failOver();
        p.now += 5_000;

        assertThat(lock("b")).isEqualTo("a");
        assertThat(pull("a", 9, 9)).isEqualTo(ErrorCode.POSITION_RESET);
        assertThat(commit(CLASSIC_ADVANCE, 9)).isEqualTo(2);
        assertThat(commit(CLASSIC_SEEK, 9)).isEqualTo(2);
        assertThat(commit(CLASSIC_OVERWRITE, 3)).isEqualTo(3);
        assertThat(pull("a", 2, 0)).isEqualTo(ErrorCode.POSITION_RESET);

        assertThat(pull("a", 3, 0)).isNull();
        assertThat(pull("a", 5, 0)).isNull();
        assertThat(commit(CLASSIC_ADVANCE, 5)).isEqualTo(5);
    }

    @Test
    void aFormerOwnerMustFollowAResetThatTheNewOwnerHasEnded() {
        commit(CLASSIC_ADVANCE, 8);
        reset(2);
        assertThat(pull("b", 2, 2)).isNull();

        assertThat(commit(CLASSIC_ADVANCE, 9)).isEqualTo(2);
        assertThat(pull("a", 9, 9)).isEqualTo(ErrorCode.POSITION_RESET);
        assertThat(p.committed(decide(CLASSIC_QUERY, "a", 0)).resetPending()).isTrue();
        assertThat(pull("b", 6, 2)).isNull();
        assertThat(pull("seeking", 9, 0)).isNull();

        assertThat(pull("a", 2, 2)).isNull();
        assertThat(commit(CLASSIC_ADVANCE, 9)).isEqualTo(9);
    }

    @Test
    void aFormerOwnerIsCheckedHoweverManyClientsFollow() {
        reset(2);
        for (int i = 0; i < 300; i++) {
            assertThat(pull("client" + i, 2, 2)).isNull();
        }
        assertThat(commit(CLASSIC_ADVANCE, 9)).isEqualTo(2);
        assertThat(pull("client299", 6, 2)).isNull();
    }

    @Test
    void aNewLeaderIgnoresTheLateCommitsOfEveryKindOfFormerOwner() {
        reset(2);
        assertThat(pull("b", 2, 2)).isNull();
        failOver();
        long index = p.index;

        assertThat(commit(CLASSIC_ADVANCE, 9)).isEqualTo(2);
        assertThat(commit(CLASSIC_SEEK, 9)).isEqualTo(2);
        assertThat(commit(CLASSIC_SEEK, 1)).isEqualTo(2);
        assertThat(p.committed(decide(CLASSIC_ADVANCE, "", 9)).offset()).isEqualTo(2);
        assertThat(pull("b", 6, 2)).isNull();
        assertThat(p.index).isEqualTo(index);

        p.now += FormerOwners.FULL_CHECK_MS;
        assertThat(commit(CLASSIC_ADVANCE, 9)).isEqualTo(2);
        assertThat(commit(CLASSIC_SEEK, 10))
                .as("from a client that never pulls")
                .isEqualTo(10);
        assertThat(p.committed(decide(CLASSIC_ADVANCE, "b", 10)).marks().followers())
                .isNull();
    }

    @Test
    void aResetThatRetentionHasPassedLeadsToTheQueuesStart() {
        reset(2);
        p.produce(5);
        p.committed(p.leader.decideTrim(new Retention(-1, -1, p.index), p.now));

        assertThat(pull("a", 2, 0)).isEqualTo(ErrorCode.POSITION_RESET);
        assertThat(commit(CLASSIC_ADVANCE, 10)).isEqualTo(10);
        assertThat(pull("a", 10, 10)).isNull();
    }

    @Test
    void aResetBeforeTheFirstCommitAlsoMovesAConsumer() {
        reset(4);
        assertThat(pull("a", 0, 0)).isEqualTo(ErrorCode.POSITION_RESET);
        assertThat(pull("a", 4, 0)).isNull();
    }
}
