package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.SpillCounts;
import io.raftmq.broker.partition.model.group.Tail;
import io.raftmq.broker.partition.query.Place;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import io.raftmq.broker.partition.result.Trimmed;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.CopyProgressRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages behind a blocked message group leave memory, stop no other message, and arrive in order. */
class SpilledTailsTest {
    private static final int MAX_RUNS = 100;
    private static final int MAX_MESSAGES = 200;
    private static final int HOUR_MS = 3_600_000;
    private static final long HEALTHY = 5;
    /** The first of the lanes that fail or hang. */
    private static final long BLOCKED = 100;

    private final TestPartition p = new TestPartition();
    private final List<Long> laneAt = new ArrayList<>();
    private final Map<Long, List<Long>> acked = new TreeMap<>();
    private PartitionLimits limits =
            new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 10, MAX_RUNS, MAX_MESSAGES);
    private int laneRun = 1;

    private enum Blocked {
        FAIL,
        HANG,
        HEAL
    }

    SpilledTailsTest() {
        restart();
    }

    @ParameterizedTest
    @CsvSource({"FAIL, 1, 1", "FAIL, 1, 20", "FAIL, 300, 3", "HANG, 1, 1", "HANG, 20, 3"})
    void healthyMessagesPassAndTheRestFollowsInOrder(Blocked how, int lanes, int run) {
        laneRun = run;
        for (int round = 0; round < 3; round++) {
            produce(600, i -> i % 2 == 0 ? BLOCKED + i / 2 % lanes : HEALTHY);
            consume(how);
            restart();
            assertThat(view().outstanding().residentRuns()).isLessThanOrEqualTo(MAX_RUNS);
        }
        assertThat(acked).isEqualTo(Map.of(HEALTHY, sent(HEALTHY)));
        assertThat(p.machine.groups().lags()).containsEntry(GROUP, 900L);
        assertThat(p.machine.stories().of(GROUP, 1_200).place()).isEqualTo(Place.PARKED);

        heal();
        assertThat(acked)
                .hasSize(lanes + 1)
                .allSatisfy((lane, offsets) -> assertThat(offsets).isEqualTo(sent(lane)));
        assertThat(view().spilled().counts()).isEqualTo(SpillCounts.NONE);
        assertNoRows();
    }

    @Test
    void aSlowMessageGroupDoesNotSetThePace() {
        produce(1_000, i -> i % 2 == 0 ? BLOCKED : HEALTHY + i / 2 % 50);
        for (int round = 0; round < 40; round++) {
            settle(receive(), Blocked.HEAL);
        }
        assertThat(acked.get(BLOCKED)).hasSize(40);
        assertThat(p.machine.groups().lags()).containsEntry(GROUP, 460L);
    }

    @Test
    void aBacklogThatHoldsNothingUpStaysInTheQueue() {
        produce(1_000, i -> HEALTHY + i % 10);
        for (int round = 0; round < 100; round++) {
            Received leased = receive();
            assertThat(receive().leases()).isEmpty();
            assertThat(view().spilled().isEmpty()).isTrue();
            settle(leased, Blocked.HEAL);
        }
        assertThat(p.machine.groups().lags()).containsEntry(GROUP, 0L);
    }

    @Test
    void aWaitingReceiveIsWokenUntilItFindsADistantMessage() {
        IntStream.range(0, 2_000).forEach(i -> produce(1, any -> BLOCKED));
        produce(1, i -> HEALTHY);
        long start = p.now;
        for (consume(Blocked.HANG); acked.isEmpty(); consume(Blocked.HANG)) {
            assertThat(p.leader.nextVisibleAt(GROUP)).isEqualTo(++p.now).isLessThan(start + 20);
        }
        assertThat(acked).containsOnlyKeys(HEALTHY);
    }

    @Test
    void aPriorityOvertakesAFullTable() {
        produce(1_000, i -> BLOCKED);
        consume(Blocked.HANG);
        p.committed(p.leader.decideProduce(TestBatches.with(List.of(TestBatches.priority(3))), p.now));
        assertThat(receive().leases()).extracting(LeasedRun::firstOffset).containsExactly(1_000L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionKeepsTheOldestAndCountsTheRest(boolean forSpace) {
        long skipped = 0;
        for (int round = 0; round < 4; round++) {
            produce(1_000, i -> i % 10 == 0 ? BLOCKED + 1 : BLOCKED);
            produce(1, i -> HEALTHY);
            consume(Blocked.FAIL);
            assertThat(p.machine.unprotectedOffsets()).containsEntry(GROUP, round * 1_001L);
            skipped += trim(forSpace ? new Retention(-1, -1, p.index) : new Retention(0, -1, 0));
            restart();
        }
        int kept = 1 + Tail.ALWAYS_KEPT + MAX_MESSAGES;
        assertThat(skipped).isEqualTo(3_600 - kept);
        assertThat(LedgerChecks.parts(p.machine, GROUP, p.now))
                .containsEntry(forSpace ? "DELETED_FOR_SPACE" : "DELETED_BY_RETENTION", skipped);
        assertThat(p.machine.ledgers().deletedForSpace(GROUP).lastMs()).isEqualTo(forSpace ? p.now : 0);

        heal();
        assertThat(acked.get(BLOCKED)).isEqualTo(sent(BLOCKED).subList(0, kept));
        assertThat(acked.get(BLOCKED + 1)).isEqualTo(sent(BLOCKED + 1));
        assertNoRows();
    }

    /** N times as long: {@code -Draftmq.seeds=N}. */
    @Test
    void everyMessageIsAckedInOrderOrCountedAsDeleted() {
        Random random = new Random(Long.getLong("chaos.seed", 1));
        long skipped = 0;
        for (int step = 0; step < 12 * Integer.getInteger("raftmq.seeds", 1); step++) {
            laneRun = 1 + random.nextInt(30);
            produce(500, i -> random.nextInt(20) == 0 ? HEALTHY : BLOCKED + random.nextInt(2));
            consume(random.nextBoolean() ? Blocked.FAIL : Blocked.HANG);
            skipped += trim(new Retention(random.nextInt(3 * HOUR_MS), -1, 0));
            assertThat(view().spilled().counts().keptExcess()).isBetween(0L, 2L * MAX_MESSAGES);
            if (random.nextBoolean()) {
                restart();
            }
            p.now += HOUR_MS;
            settle(receive(), Blocked.HEAL);
            LedgerChecks.assertBalanced(p.machine);
        }
        laneRun = 50;
        heal();
        assertThat(acked.values()).allSatisfy(offsets -> assertThat(offsets).isSorted());
        assertThat(acked.get(HEALTHY)).isEqualTo(sent(HEALTHY));
        assertThat(skipped)
                .isPositive()
                .isEqualTo(laneAt.size()
                        - acked.values().stream().mapToLong(List::size).sum());
        assertNoRows();
    }

    @Test
    void aCloneGetsTheTailAndAResetOrADeletionDropsIt() {
        produce(1_000, i -> i % 2 == 0 ? BLOCKED : HEALTHY);
        consume(Blocked.HANG);
        p.committed(p.leader.decideCopy(
                CopyProgressRequest.newBuilder()
                        .setSource(GROUP)
                        .setTarget("copy")
                        .build(),
                0,
                p.now));
        assertThat(p.machine.groups().lags()).containsEntry("copy", 500L);
        assertThat(p.leader
                        .pipeline()
                        .view()
                        .groups
                        .find("copy", 0)
                        .outstanding()
                        .residentRuns())
                .isOne();

        p.committed(p.leader.decideDeleteGroup("copy", p.now));
        p.committed(p.leader.decideResetOffset(
                ResetOffsetRequest.newBuilder().setGroup(GROUP).setOffset(996).build(), GroupMode.SHARED, 0, p.now));
        assertThat(LedgerChecks.parts(p.machine, GROUP, p.now)).containsEntry("SKIPPED", 498L);
        heal();
        assertThat(acked.get(BLOCKED)).containsExactly(996L, 998L);
        assertNoRows();
    }

    @Test
    void scatteredSlowJobsDoNotStopDeliveries() {
        limits = PartitionLimits.DEFAULT;
        restart();
        for (int round = 0; round < 30; round++) {
            long first = p.produce(1_000);
            LeasedRun lease = p.receive(1_000).leases().get(0);
            AckRequest.Builder acks = AckRequest.newBuilder().setGroup(GROUP);
            IntStream.range(0, 500).forEach(i -> acks.addRuns(TestPartition.run(first + 2L * i, 1, lease.leaseId())));
            p.committed(p.leader.decideAck(acks.build(), p.now));
        }
        assertThat(view().outstanding().leasedRuns()).isEqualTo(15_000);
    }

    @Test
    void aFullTableTakesTheAckOfALeaseThatWasLostWithItsLeader() {
        p.produce(MAX_MESSAGES + 10);
        long first = p.receive(MAX_MESSAGES).leases().get(0).leaseId();
        p.leader.decideAck(p.ackRequest(0, 10, first), p.now);
        var lost = p.leader.decideReceive(p.receiveRequest(10).build(), p.now);
        p.leaderChange();

        assertThat(p.ack(MAX_MESSAGES, 10, p.now(lost).leases().get(0).leaseId()))
                .isZero();
    }

    private void assertNoRows() {
        assertThat(p.state.dump().keySet()).noneMatch(key -> key.matches("5[1-7].*"));
    }

    /** Also checks the preview. */
    private long trim(Retention retention) {
        long start = p.leader.logStartUnder(retention, p.now);
        long previewed = p.machine.groups().unfinishedBelow(start, false, false).get(GROUP)
                + p.leader.parkedLostBelow(start).getOrDefault(GROUP, 0L);
        long lost = trimInSteps(retention);
        if (retention.pressedBelow() == 0) {
            assertThat(previewed).isEqualTo(lost);
        }
        return lost;
    }

    private long trimInSteps(Retention retention) {
        Trimmed trimmed = p.committed(p.leader.decideTrim(retention, p.now));
        return trimmed.skipped().getOrDefault(GROUP, 0L) + (trimmed.stoppedShort() ? trimInSteps(retention) : 0);
    }

    private void heal() {
        p.now += HOUR_MS;
        consume(Blocked.HEAL);
    }

    /** Until a receive neither leases nor parks anything. */
    private void consume(Blocked how) {
        long before;
        do {
            before = p.index;
            settle(receive(), how);
        } while (p.index > before);
    }

    private Received receive() {
        return p.committed(p.leader.decideReceive(
                p.receiveRequest(50).setLaneRun(laneRun).setInvisibleMs(HOUR_MS).build(), p.now));
    }

    private void settle(Received received, Blocked how) {
        for (LeasedRun run : received.leases()) {
            long lane = laneAt.get((int) run.firstOffset());
            if (lane < BLOCKED || how == Blocked.HEAL) {
                assertThat(p.ack(run.firstOffset(), run.count(), run.leaseId())).isZero();
                LongStream.range(run.firstOffset(), run.firstOffset() + run.count())
                        .forEach(acked.computeIfAbsent(lane, absent -> new ArrayList<>())::add);
            } else if (how == Blocked.FAIL) {
                p.change(run.firstOffset(), run.count(), run.leaseId(), HOUR_MS, true);
            }
        }
    }

    private void produce(int count, IntToLongFunction lane) {
        List<Long> lanes = IntStream.range(0, count).mapToLong(lane).boxed().toList();
        laneAt.addAll(lanes);
        p.committed(p.leader.decideProduce(
                TestBatches.with(lanes.stream().map(TestBatches::lane).toList()), p.now));
    }

    private List<Long> sent(long lane) {
        return LongStream.range(0, laneAt.size())
                .filter(offset -> laneAt.get((int) offset) == lane)
                .boxed()
                .toList();
    }

    private void restart() {
        p.machine = new PartitionMachine(limits, group -> p.settings);
        p.machine.load(p.state);
        p.leaderChange();
    }

    private ConsumerGroup view() {
        return p.leader.pipeline().view().groups.find(GROUP, p.machine.logStartOffset());
    }
}
