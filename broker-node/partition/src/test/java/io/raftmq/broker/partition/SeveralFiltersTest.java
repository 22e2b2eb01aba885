package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.filter.Screen;
import io.raftmq.broker.partition.decide.Sifting;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.group.SharedProgress;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MessageTraits;
import io.raftmq.client.wire.proto.ReceiveRequest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A shared group whose members have different filters. Filter {@code i} matches the messages whose mask has bit {@code i}. */
class SeveralFiltersTest {
    private static final int EVERYTHING = -1;
    private static final int TABLE = 50;

    private final TestPartition p =
            new TestPartition(new PartitionLimits(1 << 20, 32 << 20, 4_096, 100, 86_400_000, 10, TABLE, 10 * TABLE));
    private final List<Integer> masks = new ArrayList<>();
    private final Map<Integer, Screen> screens = new HashMap<>();
    private final List<Integer> acked = new ArrayList<>();

    @Test
    void everyWantedMessageIsAckedOnceByAMemberThatWantsIt() {
        IntStream.range(0, 16).forEach(seed -> new SeveralFiltersTest().randomHistory(seed));
    }

    private void randomHistory(int seed) {
        Random random = new Random(seed);
        p.receive(1);
        Map<Integer, Integer> lanes = new HashMap<>();
        for (int step = 0; step < 600; step++) {
            int member = random.nextInt(3);
            List<Integer> others = List.of((member + 1) % 3, (member + 2) % 3);
            if (step < 300 && random.nextInt(4) > 0) {
                int kind = random.nextInt(6);
                lanes.put(masks.size(), kind);
                send(
                        random.nextInt(8),
                        kind < 2
                                ? TestBatches.lane(kind + 1L)
                                : kind == 2 ? TestBatches.priority(1 + member) : MessageTraits.PLAIN);
            } else if (random.nextInt(30) == 0) {
                p.leaderChange();
                screens.clear();
            } else {
                receive(
                        seed % 2 == 0 && random.nextInt(6) == 0 ? EVERYTHING : member,
                        others,
                        List.of(),
                        1 + random.nextInt(5),
                        random.nextInt(8) == 0);
            }
        }
        assertThat(acked)
                .as("seed " + seed)
                .doesNotHaveDuplicates()
                .containsAll(IntStream.range(0, masks.size())
                        .filter(i -> masks.get(i) != 0)
                        .boxed()
                        .toList());
        assertEverythingElseIsFiltered();
        for (Integer lane : List.of(0, 1)) {
            assertThat(acked.stream().filter(offset -> lane.equals(lanes.get(offset))))
                    .as("seed " + seed)
                    .isSorted();
        }
    }

    @Test
    void aRetiredFilterHoldsUpNothing() {
        p.receive(1);
        for (int i = 0; i < 4 * TABLE; i++) {
            send(1 << (i % 2), i < 10 ? TestBatches.lane(1) : MessageTraits.PLAIN);
        }
        drain(0, List.of(1), List.of());
        assertThat(acked).as("the table is full of awaited messages").hasSizeLessThanOrEqualTo(TABLE + 1);
        drain(0, List.of(), List.of(1));
        assertThat(acked).hasSize(2 * TABLE);
        LedgerChecks.assertBalanced(p.machine);
    }

    @Test
    void whenAFilterEndsItsWaitingMessagesAreDroppedButNotItsRetries() {
        p.receive(1);
        send(2, MessageTraits.PLAIN);
        receive(1, List.of(0), List.of(), 1, true);
        send(2, MessageTraits.PLAIN);
        drain(0, List.of(), List.of(1));
        assertThat(acked).isEmpty();

        drain(0, List.of(), List.of());
        assertThat(acked).containsExactly(0);
        assertThat(p.machine.groups().shared(TestPartition.GROUP)).isEqualTo(new SharedProgress(2, 0, 0, -1));
        assertEverythingElseIsFiltered();
    }

    private void assertEverythingElseIsFiltered() {
        assertThat(LedgerChecks.parts(p.machine, TestPartition.GROUP, p.now))
                .isEqualTo(Map.of("ACKNOWLEDGED", (long) acked.size(), "FILTERED", (long) masks.size() - acked.size()));
    }

    private void send(int mask, MessageTraits traits) {
        p.committed(p.leader.decideProduce(TestBatches.with(List.of(traits)), p.now));
        masks.add(mask);
    }

    private void drain(int member, List<Integer> awaited, List<Integer> retired) {
        IntStream.range(0, 2 * TABLE).forEach(i -> receive(member, awaited, retired, 5, false));
    }

    private void receive(int member, List<Integer> awaited, List<Integer> retired, int most, boolean fail) {
        ReceiveRequest request = p.receiveRequest(most).setLaneRun(fail ? 1 : 3).build();
        Sifting sifting = new Sifting(
                screen(member),
                awaited.stream().map(this::screen).toList(),
                retired.stream().map(this::screen).toList(),
                Long.MAX_VALUE,
                true);
        Decision<Received> decision = member == EVERYTHING
                ? p.leader.decideReceive(request, p.now)
                : p.leader.decideReceive(request, sifting, p.now);
        sifting.unchecked()
                .forEach(each -> screens.forEach(
                        (filter, screen) -> screen.outstanding().put(each.from(), matches(filter, each.from()))));
        if (decision instanceof Decision.Refused<Received> refused) {
            assertThat(refused.code()).isEqualTo(ErrorCode.BUSY);
            p.commitAll();
            return;
        }
        for (LeasedRun run : p.committed(decision).leases()) {
            List<Integer> offsets = IntStream.range(0, run.count())
                    .mapToObj(i -> (int) run.firstOffset() + i)
                    .toList();
            assertThat(offsets)
                    .allMatch(offset -> matches(member, offset)
                            || (run.attempt() > 1 && awaited.stream().noneMatch(other -> matches(other, offset))));
            if (fail) {
                p.change(run.firstOffset(), run.count(), run.leaseId(), 0, true);
            } else {
                assertThat(p.ack(run.firstOffset(), run.count(), run.leaseId())).isZero();
                acked.addAll(offsets);
            }
        }
    }

    private boolean matches(int filter, long offset) {
        return filter == EVERYTHING || (masks.get((int) offset) & (1 << filter)) != 0;
    }

    private Screen screen(int filter) {
        Screen screen = screens.computeIfAbsent(filter, key -> new Screen(0));
        while (screen.end() < masks.size()) {
            screen.append(1, BitSet.valueOf(new long[] {matches(filter, screen.end()) ? 1 : 0}));
        }
        screen.dropBelow(p.leader.siftFrom(TestPartition.GROUP));
        return screen;
    }
}
