package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.LaneCounts;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import io.raftmq.broker.partition.query.GroupStory;
import io.raftmq.broker.partition.query.Place;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import io.raftmq.broker.partition.state.StateLoader;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MessageTraits;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.CopyProgressRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Retries that wait for their backoff leave memory, stop no other message, and behave as if they had stayed. */
class SpilledRetriesTest {
    private static final int RETRIES = Integer.getInteger("waiting.retries", 20_000);
    private static final int MAX_RUNS = 20;
    private static final PartitionLimits SMALL =
            new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 10, MAX_RUNS, 100);
    private static final int BACKOFF_MS = 10_000;
    private static final LongPredicate EVEN = offset -> offset % 2 == 0;

    private record Delivered(long offset, int attempt, long leaseId) {}

    private final TestPartition p = new TestPartition();
    private PartitionLimits limits = SMALL;
    private int featureLevel = FeatureLevel.SUPPORTED;

    SpilledRetriesTest() {
        p.settings = GroupSettings.DEFAULT;
        restart();
    }

    @Test
    void healthyMessagesFlowPastAnyNumberOfRetriesAndEachRetryComesOnTime() {
        limits = PartitionLimits.DEFAULT;
        restart();
        int rounds = RETRIES / 500;
        long start = p.now;
        for (int round = 0; round < rounds; round++) {
            p.now = start + round;
            p.produce(1_000);
            List<Delivered> first = receive(1_000);
            assertThat(offsets(first)).isEqualTo(range(round * 1_000L, 1_000, 1));
            settle(first, EVEN);
            assertBoundedMemory();
            if (round == rounds / 2) {
                restart();
            }
        }
        assertThat(p.machine.groups().lags()).containsEntry(GROUP, (long) RETRIES);
        trimEverything();
        restart();
        assertBoundedMemory();
        assertThat(p.machine.groups().shared(GROUP).oldestOutstanding()).isZero();

        for (int round = 0; round < rounds; round++) {
            long dueAt = start + round + BACKOFF_MS;
            assertThat(p.leader.nextVisibleAt(GROUP)).isEqualTo(dueAt);
            p.now = dueAt - 1;
            assertThat(receive(1_000)).isEmpty();
            p.now = dueAt;
            List<Delivered> again = receive(1_000);
            assertThat(offsets(again)).isEqualTo(range(round * 1_000L, 500, 2));
            assertThat(again.stream().map(Delivered::attempt).distinct()).containsExactly(2);
            assertBoundedMemory();
            settle(again, offset -> false);
        }
        assertThat(p.machine.groups().lags()).containsEntry(GROUP, 0L);
        assertThat(pins()).isZero();
    }

    @Test
    void nothingIsSpilledBelowFeatureLevelThreeAndTheLimitIsLogged() {
        featureLevel = FeatureLevel.USERS;
        failEverySecond(MAX_RUNS);
        p.produce(1);
        for (int i = 0; i < 2; i++) {
            p.refused(p.leader.decideReceive(p.receiveRequest(1).build(), p.now), ErrorCode.BUSY);
        }
        assertThat(p.leader.takeWarnings()).singleElement().asString().contains(GROUP, "feature level");
        assertThat(p.state.dump().keySet()).noneMatch(key -> key.startsWith("5"));

        restart();
        featureLevel = FeatureLevel.SPILLED_RETRIES;
        assertThat(offsets(receive(1))).containsExactly(2L * MAX_RUNS);
    }

    @Test
    void aBacklogOfDueRetriesLeavesHalfOfAReceiveToNewMessages() {
        failEverySecond(100);
        p.produce(10);
        p.now += BACKOFF_MS;
        assertThat(offsets(receive(6))).containsExactly(0L, 2L, 4L, 200L, 201L, 202L);
        for (long offset : new long[] {6, 203, 8, 204}) {
            // A receive without memory leases nothing, and takes no turn.
            p.leader.decideReceive(p.receiveRequest(1).build(), null, bytes -> false, p.now);
            assertThat(offsets(receive(1))).containsExactly(offset);
        }
    }

    @Test
    void leasingRetriesWithoutAckingThemDoesNotFillMemory() {
        failEverySecond(100);
        p.now += BACKOFF_MS;
        assertThat(receive(MAX_RUNS)).hasSize(MAX_RUNS);
        p.refused(p.leader.decideReceive(p.receiveRequest(1).build(), p.now), ErrorCode.BUSY);
    }

    @Test
    void blockedMessageGroupsKeepTheirOrderAndStopNoOthers() {
        int lanes = 200;
        for (int lane = 1; lane <= lanes; lane++) {
            produce(List.of(TestBatches.lane(lane), TestBatches.lane(lane)));
            settle(receive(10), offset -> true);
        }
        restart();
        for (int lane = 1; lane <= lanes; lane++) {
            produce(List.of(TestBatches.lane(lane), TestBatches.lane(lanes + lane)));
            List<Delivered> healthy = receive(10);
            assertThat(offsets(healthy)).containsExactly(p.machine.endOffset() - 1);
            settle(healthy, offset -> false);
        }
        assertThat(p.machine.groups().laneCounts()).isEqualTo(new LaneCounts(lanes, lanes, 2 * lanes));
        assertThat(view().outstanding().residentRuns()).isLessThan(MAX_RUNS);

        p.now += BACKOFF_MS;
        List<Long> order = drain();
        assertThat(order).hasSize(3 * lanes);
        for (long head = 0; head < 2 * lanes; head += 2) {
            assertThat(order).containsSubsequence(head, head + 1, 2 * lanes + head);
        }
    }

    @Test
    void belowFeatureLevelFourALongBlockedMessageGroupFillsTheTableAndThatIsLogged() {
        featureLevel = FeatureLevel.SPILLED_RETRIES;
        produce(Collections.nCopies(2_000, TestBatches.lane(7)));
        limits = new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 10, MAX_RUNS, 1_500);
        restart();
        settle(receive(10), offset -> true);
        receive(10);
        p.refused(p.leader.decideReceive(p.receiveRequest(1).build(), p.now), ErrorCode.BUSY);
        assertThat(p.leader.takeWarnings()).singleElement().asString().contains(GROUP, "message groups (1499)");
    }

    @Test
    void aSpilledRetryIsTracedRedeliveredAndAckedLate() {
        List<Delivered> first = failEverySecond(100);
        assertThat(view().outstanding().residentRuns()).isZero();
        GroupStory story = p.machine.stories().of(GROUP, 4);
        assertThat(story.place()).isEqualTo(Place.WAITING);
        assertThat(story.run().deadlineMs()).isEqualTo(p.now + BACKOFF_MS);

        assertThat(p.committed(p.leader.decideRedeliver(GROUP, 4, new RedeliveryId(1, 1), p.now)))
                .isTrue();
        assertThat(receive(10))
                .extracting(Delivered::offset, Delivered::attempt)
                .containsExactly(tuple(4L, 1));
        assertThat(p.ack(6, 1, first.get(6).leaseId())).isZero();
        assertThat(p.ack(0, 2_000, first.get(0).leaseId())).isEqualTo(ErrorCode.LEASE_EXPIRED.id());
        assertThat(p.machine.groups().shared(GROUP).outstanding()).isEqualTo(99);
    }

    @Test
    void spilledRetriesExpireAndBecomeDeadLetters() {
        produce(Collections.nCopies(80, TestBatches.ttl(BACKOFF_MS)));
        settle(receive(80), EVEN);
        failEverySecond(40);
        assertThat(view().spilled().counts().runs()).isEqualTo(80);
        for (int attempt = 2; attempt <= p.settings.maxAttempts(); attempt++) {
            p.now += 7_200_000;
            List<Long> offsets = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                List<Delivered> again = receive(10);
                offsets.addAll(offsets(again));
                settle(again, offset -> true);
            }
            assertThat(offsets).containsExactlyInAnyOrderElementsOf(range(80, 40, 2));
        }
        assertThat(p.machine.deadLetters().held(GROUP)).isEqualTo(40);
        assertThat(p.machine.groups().lags()).containsEntry(GROUP, 0L);
    }

    @Test
    void aCloneTakesOverSpilledRetries() {
        failEverySecond(300);
        p.committed(p.leader.decideCopy(
                CopyProgressRequest.newBuilder()
                        .setSource(GROUP)
                        .setTarget("copy")
                        .build(),
                0,
                p.now));
        restart();
        ConsumerGroup copy = new StateLoader(p.state).load().groups.find("copy", 0);
        assertThat(copy.cursor()).isEqualTo(600);
        assertThat(copy.outstanding().residentRuns()).isZero();
        assertThat(copy.outstanding().due(p.now + BACKOFF_MS, 1_000).stream().map(Run::first))
                .isEqualTo(range(0, 300, 2));
    }

    @Test
    void aCloneOfTooManyRunsRepeatsTheLaterMessagesAndThatIsLogged() {
        limits = PartitionLimits.DEFAULT;
        restart();
        for (int round = 0; round < 201; round++) {
            p.produce(1_000);
            settle(receive(1_000), EVEN);
        }
        CopyProgressRequest request = CopyProgressRequest.newBuilder()
                .setSource(GROUP)
                .setTarget("copy")
                .build();
        assertThat(p.committed(p.leader.decideCopy(request, 0, p.now)).offset()).isEqualTo(200_000);
        assertThat(p.machine.groups().lags()).containsEntry("copy", 101_000L);
        assertThat(p.leader.takeWarnings()).singleElement().asString().contains("copy", "100000 of the 100500");
        assertThat(rows(0x06)).isLessThan(limits.maxOutstandingRuns());
    }

    @Test
    void aResetDropsSpilledRetriesAndTheirPins() {
        failEverySecond(6_000);
        trimEverything();
        assertThat(pins()).isEqualTo(6_000);
        // The reset is still in flight when the group spills again.
        p.produce(40);
        ResetOffsetRequest reset = ResetOffsetRequest.newBuilder()
                .setGroup(GROUP)
                .setOffset(12_000)
                .build();
        p.leader.decideResetOffset(reset, GroupMode.SHARED, 0, p.now);
        settle(receive(40), EVEN);
        assertThat(p.machine.groups().lags()).containsEntry(GROUP, 20L);

        for (long left : new long[] {1_000, 0}) {
            restart();
            p.leader.decideOverdue(p.now);
            p.commitAll();
            assertThat(pins()).isEqualTo(left);
        }
        p.now += BACKOFF_MS;
        assertThat(drain()).isEqualTo(range(12_000, 20, 2));
    }

    @Test
    void spilledLeasedAndParkedMessagesBehindRetentionAreOwed() {
        failEverySecond(100);
        produce(Collections.nCopies(3, TestBatches.lane(7)));
        assertThat(offsets(receive(10))).containsExactly(200L);
        trimEverything();
        restart();

        List<Long> owed = new ArrayList<>();
        for (var next = p.machine.owed().next(0);
                next != null;
                next = p.machine.owed().next(next.offset() + 1)) {
            assertThat(next.offset())
                    .isBetween(next.entry().baseOffset(), next.entry().endOffset() - 1);
            owed.add(next.offset());
        }
        assertThat(owed).hasSize(103).containsAll(range(0, 100, 2)).endsWith(200L, 201L, 202L);
    }

    @Test
    void repeatedChecksForDiscardedRowsReadNothing() {
        p.leader.decideOverdue(p.now);
        p.produce(1);
        p.state.seeks = 0;
        p.leader.decideOverdue(p.now);
        assertThat(p.leader.isAnythingOutstanding()).isFalse();
        assertThat(p.state.seeks).isZero();
    }

    @Test
    void aDeletedGroupLeavesNoSpilledRow() {
        failEverySecond(100);
        trimEverything();
        p.leader.decideOverdue(p.now);
        assertThat(p.committed(p.leader.decideDeleteGroup(GROUP, p.now))).isTrue();
        assertThat(p.leader.isAnythingOutstanding()).isTrue();
        p.leader.decideOverdue(p.now);
        p.commitAll();
        assertThat(p.leader.isAnythingOutstanding()).isFalse();
        assertThat(pins()).isZero();
        assertThat(p.state.dump().keySet()).noneMatch(key -> key.startsWith("5"));
    }

    private void assertBoundedMemory() {
        assertThat(view().outstanding().residentRuns()).isLessThanOrEqualTo(limits.maxOutstandingRuns());
        assertThat(view().spilled().cachedRuns()).isLessThanOrEqualTo(2_048);
        // What a replica loads: its resident runs, and its resident places.
        assertThat(rows(0x06)).isLessThanOrEqualTo(limits.maxOutstandingRuns());
        assertThat(rows(0x2A)).isZero();
    }

    private int rows(int kind) {
        int[] rows = {0};
        p.state.scan(new byte[] {(byte) kind}, new byte[] {(byte) (kind + 1)}, (key, value) -> ++rows[0] > 0);
        return rows[0];
    }

    private long pins() {
        long[] pins = {0};
        new StateLoader(p.state).load().heldTables.bodies(body -> (pins[0] += body.pins()) >= 0);
        return pins[0];
    }

    private void trimEverything() {
        boolean more = true;
        while (more) {
            more = p.committed(p.leader.decideTrim(new Retention(0, -1, 0), p.now))
                    .stoppedShort();
        }
        assertThat(p.machine.logStartOffset()).isEqualTo(p.machine.endOffset());
    }

    private void restart() {
        p.machine.stopLeading();
        p.machine = new PartitionMachine(limits, group -> p.settings, () -> featureLevel);
        p.machine.load(p.state);
        p.leader = p.machine.startLeading(++p.term);
    }

    private ConsumerGroup view() {
        return p.leader.pipeline().view().groups.find(GROUP, p.machine.logStartOffset());
    }

    private void produce(List<MessageTraits> messages) {
        p.committed(p.leader.decideProduce(TestBatches.with(messages), p.now));
    }

    private List<Delivered> failEverySecond(int retries) {
        List<Delivered> all = new ArrayList<>();
        while (all.size() < 2 * retries) {
            p.produce(20);
            List<Delivered> first = receive(20);
            assertThat(first).hasSize(20);
            settle(first, EVEN);
            all.addAll(first);
        }
        return all;
    }

    /** Acks what comes until nothing does; answers the offsets in their order. */
    private List<Long> drain() {
        List<Long> order = new ArrayList<>();
        for (List<Delivered> next = receive(10); !next.isEmpty(); next = receive(10)) {
            order.addAll(offsets(next));
            settle(next, offset -> false);
        }
        return order;
    }

    private List<Delivered> receive(int most) {
        List<Delivered> delivered = new ArrayList<>();
        for (LeasedRun run : p.receive(most).leases()) {
            for (int i = 0; i < run.count(); i++) {
                delivered.add(new Delivered(run.firstOffset() + i, run.attempt(), run.leaseId()));
            }
        }
        return delivered;
    }

    private void settle(List<Delivered> delivered, LongPredicate fails) {
        AckRequest.Builder acks = AckRequest.newBuilder().setGroup(GROUP);
        ChangeInvisibleRequest.Builder failures = ChangeInvisibleRequest.newBuilder()
                .setGroup(GROUP)
                .setFailed(true)
                .setByPolicy(true);
        for (Delivered message : delivered) {
            AckRun run = TestPartition.run(message.offset(), 1, message.leaseId());
            if (fails.test(message.offset())) {
                failures.addRuns(run);
            } else {
                acks.addRuns(run);
            }
        }
        if (acks.getRunsCount() > 0) {
            assertThat(p.committed(p.leader.decideAck(acks.build(), p.now))).allMatch(result -> result == 0);
        }
        if (failures.getRunsCount() > 0) {
            assertThat(p.committed(p.leader.decideChangeInvisible(failures.build(), p.now)))
                    .allMatch(result -> result == 0);
        }
    }

    private static List<Long> offsets(List<Delivered> delivered) {
        return delivered.stream().map(Delivered::offset).toList();
    }

    private static List<Long> range(long first, int count, int step) {
        return LongStream.range(0, count).map(i -> first + i * step).boxed().toList();
    }
}
