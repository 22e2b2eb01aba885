package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.LiteRequests.offsets;
import static io.raftmq.broker.partition.LiteRequests.sync;
import static io.raftmq.broker.partition.TestPartition.GROUP;
import static io.raftmq.client.wire.proto.SyncLiteRequest.Action.ADD;
import static io.raftmq.client.wire.proto.SyncLiteRequest.Action.REMOVE;
import static io.raftmq.client.wire.proto.SyncLiteRequest.Action.REMOVE_ALL;
import static io.raftmq.client.wire.proto.SyncLiteRequest.Action.REPLACE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.result.ExpiredMember;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.KeyHash;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import io.raftmq.client.wire.proto.SyncLiteRequest;
import io.raftmq.client.wire.proto.SyncLiteResponse;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.Tombstone;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LiteSubscriptionsTest {
    private TestPartition p = new TestPartition();
    private LiteBinding binding = LiteRequests.SHARED;

    @AfterEach
    void theLedgerAddsUp() {
        LedgerChecks.assertBalanced(p.machine);
    }

    @Test
    void eachMemberGetsItsOwnLiteTopicsAndUnsubscribingKeepsTheCursor() {
        send("a", "b", "c", "a");
        p.waiting(decide(sync("one", ADD, "a")));
        apply(sync("two", ADD, "b"));
        assertThat(drain("one")).containsExactly(0L, 3L);
        assertThat(drain("two")).containsExactly(1L);
        apply(sync("one", REMOVE, "a"));
        send("a");
        assertThat(drain("one")).isEmpty();
        apply(sync("two", ADD, "a"));
        assertThat(receive("two").liteTopics()).containsExactly("a");
        assertThat(ledger()).isEqualTo(Map.of("ACKNOWLEDGED", 3L, "IN_FLIGHT", 1L, "WAITING", 1L));
    }

    @Test
    void liteTopicsAreServedInTurnAndAnAckSharesItsEntryWithTheNextLease() {
        apply(sync("one", ADD, "a", "b"));
        receive("one");
        send("a", "a", "a", "b");
        LeasedRun first = receive("one").leases().get(0);
        p.ack(0, 1, first.leaseId());
        assertThat(offsets(receive("one"))).containsExactly(3L);
        p.leader.decideAck(p.ackRequest(1, 1, receive("one").leases().get(0).leaseId()), p.now);
        long before = p.index;
        assertThat(offsets(receive("one"))).containsExactly(2L);
        assertThat(p.index).isEqualTo(before + 1);
    }

    @Test
    void aCompleteSetSparesRecentChangesAndWritesNothingIfUnchanged() {
        apply(sync("one", ADD, "a", "b"));
        apply(sync("one", REMOVE, "b"));
        apply(sync("one", REPLACE, "b"));
        send("a", "b");
        assertThat(drain("one")).containsExactly(0L);
        p.now += 30_000;
        long before = p.index;
        apply(sync("one", REPLACE, "a"));
        assertThat(p.index).isEqualTo(before);
        apply(sync("one", REPLACE, "b"));
        send("a");
        assertThat(drain("one")).containsExactly(1L);
    }

    @Test
    void aTakeoverReleasesTheLeaseAndIsReportedUntilTheLoserOmitsTheName() {
        binding = LiteRequests.EXCLUSIVE;
        send("a");
        apply(sync("one", ADD, "a"));
        receive("one");
        assertThat(apply(sync("two", ADD, "a"))).containsExactly("one a");
        assertThat(apply(sync("three", REPLACE, "a"))).containsExactly("three a");
        assertThat(drain("one")).isEmpty();
        assertThat(drain("two")).containsExactly(0L);
        apply(sync("two", REMOVE_ALL));
        p.leaderChange();
        p.now += 30_000;
        assertThat(apply(sync("one", REPLACE, "a"))).containsExactly("one a");
        apply(sync("one", REPLACE));
        assertThat(apply(sync("one", REPLACE, "a"))).isEmpty();
    }

    @Test
    void theResetAttributesRewindButNotForAnEvictedMember() {
        binding = new LiteBinding("chat", false, true, true, true, 10);
        send("a");
        apply(sync("one", ADD, "a"));
        drain("one");
        apply(sync("two", ADD, "a"));
        assertThat(drain("two")).containsExactly(0L);
        apply(sync("one", REMOVE, "a"));
        assertThat(drain("two")).isEmpty();
        apply(sync("two", REMOVE, "a"));
        apply(sync("two", ADD, "a"));
        assertThat(drain("two")).containsExactly(0L);
    }

    @Test
    void aStartPositionAppliesOnce() {
        send("a", "b", "a", "a", "b");
        p.now += 1_000;
        send("a");
        assertThat(startingAt(start -> start.setLatest(true))).isEmpty();
        assertThat(ledger()).isEqualTo(Map.of("SKIPPED", 4L, "WAITING", 2L));
        assertThat(startingAt(start -> start.setEarliest(true))).containsExactly(0L, 2L, 3L, 5L);
        assertThat(startingAt(start -> start.setTail(2))).containsExactly(3L, 5L);
        assertThat(startingAt(start -> start.setTail(Long.MAX_VALUE))).hasSize(4);
        assertThat(startingAt(start -> start.setOffset(1))).containsExactly(2L, 3L, 5L);
        assertThat(startingAt(start -> start.setTimeMs(p.now))).containsExactly(5L);
        assertThat(startingAt(start -> start.setOffset(99))).isEmpty();
        send("a");
        assertThat(drain("one")).containsExactly(6L);
        assertThat(ledger()).isEqualTo(Map.of("ACKNOWLEDGED", 5L, "WAITING", 2L));
    }

    private List<Long> startingAt(UnaryOperator<SyncLiteRequest.Builder> start) {
        apply(sync("one", REMOVE_ALL));
        apply(start.apply(sync("one", ADD, "a")));
        List<Long> offsets = drain("one");
        apply(start.apply(sync("one", ADD, "a")));
        assertThat(drain("one")).isEmpty();
        return offsets;
    }

    @Test
    void anAckFromBeforeARewindIsRefusedAlsoBelowTheGroupsCursor() {
        send("a");
        p.committed(p.leader.decideResetOffset(
                ResetOffsetRequest.newBuilder().setGroup(GROUP).setOffset(1).build(), GroupMode.SHARED, 0, p.now));
        apply(sync("one", ADD, "a").setEarliest(true));
        long lease = receive("one").leases().get(0).leaseId();
        apply(sync("two", ADD, "a").setEarliest(true));
        assertThat(p.ack(0, 1, lease)).isEqualTo(ErrorCode.LEASE_EXPIRED.id());
        assertThat(drain("two")).containsExactly(0L);
    }

    @Test
    void aNewLeaderFindsTheReadyLiteTopicsInSteps() {
        String[] names = IntStream.range(0, 1_500).mapToObj(i -> "s" + i).toArray(String[]::new);
        send(names);
        apply(sync("one", ADD, names));
        p.leaderChange();
        ReceiveRequest idle = LiteRequests.receive("two", 1, 1).build();
        receive("two");
        assertThat(p.leader.nextVisibleAt(idle)).isEqualTo(p.now + 1);
        assertThat(drain("one")).hasSize(names.length);
        assertThat(p.leader.nextVisibleAt(idle)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aSubscriptionOutlastsManyThatCameAndWent() {
        apply(sync("one", ADD, "a"));
        receive("one");
        for (int first = 0; first < 10_000; first += 2_000) {
            apply(sync(
                    "two",
                    ADD,
                    IntStream.range(first, first + 2_000).mapToObj(i -> "s" + i).toArray(String[]::new)));
            apply(sync("two", REMOVE_ALL));
        }
        send("a");
        assertThat(drain("one")).containsExactly(0L);
        send("a");
        assertThat(drain("one")).containsExactly(1L);
    }

    @Test
    void aRefusedRequestChangesNothing() {
        binding = new LiteBinding("chat", false, false, false, false, 2);
        send("a", "b", "c");
        apply(sync("one", ADD, "a"));
        p.refused(decide(sync("one", ADD, "b", "c")), ErrorCode.QUOTA_EXCEEDED);
        p.refused(decide(sync("one", ADD, "b", "not valid")), ErrorCode.INVALID_ARGUMENT);
        p.refused(decide(sync("one", ADD, "b").setTail(-1)), ErrorCode.INVALID_ARGUMENT);
        p.refused(decide(sync("one", REPLACE, "b").setLatest(true)), ErrorCode.INVALID_ARGUMENT);
        p.refused(p.leader.decideReceive(p.receiveRequest(1).build(), p.now), ErrorCode.WRONG_GROUP_MODE);
        assertThat(drain("one")).containsExactly(0L);
        for (int i = 0; i < 1_000; i++) {
            decide(sync("m" + i, ADD, "b"));
        }
        p.refused(decide(sync("one", ADD, "b")), ErrorCode.QUOTA_EXCEEDED);
    }

    @Test
    void itNeedsTheFeatureLevelAndAGroupWithoutOtherProgress() {
        p = new TestPartition(PartitionLimits.DEFAULT, 4);
        send("a");
        p.refused(decide(sync("one", ADD, "a")), ErrorCode.FEATURE_LEVEL);
        p.receive(1);
        p.featureLevel = FeatureLevel.LITE;
        p.refused(decide(sync("one", ADD, "a")), ErrorCode.WRONG_GROUP_MODE);
        assertThat(liteTables()).isEmpty();
    }

    @Test
    void messagesFromBeforeTheIndexComeFirst() {
        for (int i = 0; i < 5; i++) {
            p.committed(p.leader.decideProduce(LiteRequests.batch("a"), p.now));
            p.produce(999);
        }
        send("a");
        p.refused(decide(sync("one", ADD, "a").setLatest(true)), ErrorCode.NOT_READY);
        apply(sync("one", ADD, "a"));
        assertThat(drain("one")).isEmpty();
        assertThat(drain("one")).isEmpty();
        assertThat(drain("one")).containsExactly(0L, 1_000L, 2_000L, 3_000L, 4_000L, 5_000L);
    }

    @Test
    void aSilentMemberLosesItsSubscriptionsAndANewLeaderWaitsAnew() {
        apply(sync("silent", ADD, "a"));
        apply(sync("alive", ADD, "b"));
        sweepAfter(0);
        p.leaderChange();
        long before = p.index;
        sweepAfter(180_000);
        sweepAfter(179_999);
        assertThat(p.index).isEqualTo(before);
        receive("alive");
        sweepAfter(1);
        send("a", "b");
        assertThat(drain("silent")).isEmpty();
        assertThat(drain("alive")).containsExactly(1L);
    }

    @Test
    void aSilentMemberIsReportedOnceWithTheMessagesThatNobodyElseGets() {
        apply(sync("crashed", ADD, "own", "shared", "empty"));
        apply(sync("idle", ADD, "unused"));
        send("own");
        receive("crashed");
        send("own", "shared", "unsubscribed");
        assertThat(sweepAfter(0)).isEmpty();
        apply(sync("alive", ADD, "shared"));

        assertThat(sweepAfter(180_000))
                .singleElement()
                .extracting(ExpiredMember::member, ExpiredMember::liteTopics, ExpiredMember::messages)
                .containsExactly("crashed", List.of("own"), 2L);
        assertThat(sweepAfter(1)).isEmpty();
    }

    @Test
    void aRetryIsOnlyForASubscriberAlsoAsADeadLetterBeyondRetention() {
        send("a");
        apply(sync("one", ADD, "a"));
        apply(sync("two", ADD, "b"));
        p.change(0, 1, receive("one").leases().get(0).leaseId(), 5_000, true);
        assertThat(p.leader.nextVisibleAt(LiteRequests.receive("one", 1, 1).build()))
                .isEqualTo(p.now + 5_000);
        assertThat(p.leader.nextVisibleAt(LiteRequests.receive("two", 1, 1).build()))
                .isEqualTo(Long.MAX_VALUE);
        trimAll();
        sweepAfter(5_000);
        assertThat(drain("two")).isEmpty();
        assertThat(p.machine.deadLetters().held()).isZero();
        apply(sync("one", REMOVE_ALL));
        sweepAfter(0);
        assertThat(p.committed(p.leader.decideResend(GROUP, List.of(0L), p.now)))
                .isEqualTo(1);
        assertThat(drain("two")).isEmpty();
        apply(sync("two", ADD, "a").setEarliest(true));
        assertThat(drain("two")).containsExactly(0L);
    }

    @Test
    void abandonedLiteTopicsDoNotFillTheTable() {
        p = new TestPartition(new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 10, 8, 20));
        for (int i = 0; i < 30; i++) {
            send("s" + i);
            apply(sync("one", ADD, "s" + i));
            p.change(i, 1, receive("one").leases().get(0).leaseId(), 0, false);
            apply(sync("one", REMOVE_ALL));
        }
        int seeks = p.state.seeks;
        assertThat(drain("one")).isEmpty();
        assertThat(p.state.seeks).isEqualTo(seeks);
        apply(sync("two", ADD, "s3"));
        assertThat(drain("two")).containsExactly(3L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void suspendedLiteTopicsHoldUpNoOthers(boolean wildcard) {
        p = new TestPartition(new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 10, 8, 20));
        ReceiveRequest request =
                p.receiveRequest(1).setMember("one").setLite(!wildcard).build();
        Supplier<LeasedRun> next = () ->
                p.committed(p.leader.decideReceive(request, p.now)).leases().get(0);
        List<Long> leases = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            send("s" + i, "s" + i);
            if (!wildcard) {
                apply(sync("one", ADD, "s" + i));
            }
            leases.add(next.get().leaseId());
            suspend(2 * i, leases.get(i), 60_000);
        }
        assertThat(offsets(p.committed(p.leader.decideReceive(request, p.now)))).isEmpty();
        p.reload();
        p.leaderChange();

        assertThat(p.ack(0, 1, leases.get(0))).isZero();
        suspend(2, leases.get(1), 0);
        List<Long> offsets = new ArrayList<>(List.of(0L));
        while (offsets.size() < 60) {
            p.now += offsets.size() == 4 ? 60_000 : 0;
            LeasedRun run = next.get();
            assertThat(run.attempt()).isOne();
            assertThat(p.ack(run.firstOffset(), 1, run.leaseId())).isZero();
            offsets.add(run.firstOffset());
        }
        for (long first = 0; first < 60; first += 2) {
            assertThat(offsets).containsSubsequence(first, first + 1);
        }
    }

    private void suspend(int offset, long lease, int ms) {
        ChangeInvisibleRequest request = ChangeInvisibleRequest.newBuilder()
                .setGroup(GROUP)
                .addRuns(TestPartition.run(offset, 1, lease))
                .setSuspend(true)
                .setInvisibleMs(ms)
                .build();
        assertThat(p.committed(p.leader.decideChangeInvisible(request, p.now))).containsExactly(0);
    }

    @Test
    void retentionLeavesNoRowOfALiteTopicAndDeletionNoneOfAGroup() {
        send("ab".repeat(20).split(""));
        apply(sync("one", ADD, "a", "never-used").setEarliest(true));
        drain("one");
        apply(sync("one", REMOVE_ALL));
        trimAll();
        assertThat(liteTables()).as("the group's totals").containsExactly("77", "7b");
        assertThat(ledger()).isEqualTo(Map.of("ACKNOWLEDGED", 20L, "DELETED_BY_RETENTION", 20L));
        apply(sync("one", ADD, "a"));
        p.committed(p.leader.decideDeleteGroup(GROUP, p.now));
        assertThat(liteTables()).isEmpty();
    }

    @Test
    void anExpiredMessageIsPassedOver() {
        apply(sync("one", ADD, "a"));
        p.committed(
                p.leader.decideProduce(TestBatches.with(List.of(TestBatches.laneWithTtl(KeyHash.of("a"), 5))), p.now));
        send("a");
        p.now += 5;
        assertThat(receive("one").expired()).isEqualTo(1);
        assertThat(drain("one")).containsExactly(1L);
    }

    @Test
    void liteTopicsThatWaitForTheArchiveHoldUpNoOthers() {
        apply(sync("one", ADD, "a", "b", "c", "d", "e"));
        receive("one");
        Stream.of("a", "b", "c", "d", "e").forEach(this::send);
        List<Long> leased = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            p.now += 250;
            leased.addAll(offsets(p.committed(p.leader.decideReceive(
                    LiteRequests.receive("one", 1, 1).build(),
                    null,
                    bytes -> true,
                    (batch, retry) -> batch.baseOffset() == 4,
                    p.now))));
        }
        assertThat(leased).containsExactly(4L);
        assertThat(drain("one")).containsExactlyInAnyOrder(0L, 1L, 2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4, 5})
    void aLostEntryLosesNoOtherMessage(int lost) {
        p.leader.lite().index(p.now);
        p.commitAll();
        send("a", "b");
        apply(sync("one", ADD, "a"));
        drain("one");
        apply(sync("one", ADD, "b").setEarliest(true));
        send("a");
        TestPartition before = p;
        p = new TestPartition();
        PartitionSalvage salvage = new PartitionSalvage(p.state);
        TestState.Batch out = p.state.batch();
        for (long index = 1; index <= before.index; index++) {
            salvage.replay(index, 1, index == lost ? Tombstone.payload() : before.log.get(index), out);
        }
        out.commit();
        p.index = before.index;
        p.now += 30_000;
        p.reload();
        p.leaderChange();
        apply(sync("one", REPLACE, "a", "b"));
        sweepAfter(0);
        assertThat(drain("one")).containsExactlyInAnyOrder(0L, 1L, 2L);
    }

    private void send(String... names) {
        p.leader.lite().index(p.now);
        p.committed(p.leader.decideProduce(LiteRequests.batch(names), p.now));
    }

    private Decision<SyncLiteResponse> decide(SyncLiteRequest.Builder request) {
        return p.leader.lite().decideSync(request.build(), binding, p.now);
    }

    /** Returns the evictions. */
    private List<String> apply(SyncLiteRequest.Builder request) {
        return p.committed(decide(request)).getEvictionsList().stream()
                .map(each -> each.getMember() + " " + each.getLiteTopic())
                .toList();
    }

    private Received receive(String member) {
        return p.committed(
                p.leader.decideReceive(LiteRequests.receive(member, 1, 1).build(), p.now));
    }

    private List<Long> drain(String member) {
        List<Long> offsets = new ArrayList<>();
        for (Received next = receive(member); !next.isInVain(); next = receive(member)) {
            LeasedRun run = next.leases().get(0);
            assertThat(p.ack(run.firstOffset(), 1, run.leaseId())).isZero();
            offsets.add(run.firstOffset());
        }
        return offsets;
    }

    private List<ExpiredMember> sweepAfter(long ms) {
        p.now += ms;
        List<ExpiredMember> expired = p.leader.lite().sweep(p.now);
        p.commitAll();
        return expired;
    }

    private void trimAll() {
        p.now += 10;
        p.committed(p.leader.decideTrim(new Retention(1, -1, 0), p.now));
    }

    private Map<String, Long> ledger() {
        return LedgerChecks.parts(p.machine, GROUP, p.now);
    }

    private List<String> liteTables() {
        return p.state.dump().keySet().stream()
                .map(key -> key.substring(0, 2))
                .filter(kind -> kind.matches("7[3-9a-d]"))
                .toList();
    }
}
