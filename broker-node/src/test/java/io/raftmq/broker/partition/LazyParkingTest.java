package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.broker.partition.result.Trimmed;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MessageTraits;
import io.raftmq.client.wire.proto.ReceiveRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A push consumer's long poll parks messages only to reach one that it can lease. */
class LazyParkingTest {
    private static final int RUN = 2;

    private TestPartition partition = new TestPartition();
    /** Lease ids by offset. */
    private final TreeMap<Long, Long> held = new TreeMap<>();

    private void produce(List<MessageTraits> messages) {
        partition.committed(partition.leader.decideProduce(TestBatches.with(messages), partition.now));
    }

    private void produceInterleaved(int lanes, int messages) {
        produce(IntStream.range(0, messages)
                .mapToObj(i -> TestBatches.lane(1 + i % lanes))
                .toList());
    }

    private ReceiveRequest request(int waitMs) {
        return partition
                .receiveRequest(1_000)
                .setLaneRun(RUN)
                .setMaxWaitMs(waitMs)
                .build();
    }

    /** Returns the leased offsets. Like a long poll, it tries again as long as the cursor moves. */
    private List<Long> poll() {
        List<Long> offsets = new ArrayList<>();
        long before;
        do {
            before = partition.index;
            Received received = partition.committed(partition.leader.decideReceive(request(5_000), partition.now));
            received.leases()
                    .forEach(run -> LongStream.range(run.firstOffset(), run.firstOffset() + run.count())
                            .forEach(offset -> {
                                offsets.add(offset);
                                held.put(offset, run.leaseId());
                            }));
        } while (offsets.isEmpty() && partition.index > before);
        return offsets;
    }

    private void ack(long... offsets) {
        for (long offset : offsets) {
            assertThat(partition.ack(offset, 1, held.remove(offset))).isZero();
        }
    }

    private long parked() {
        return partition.machine.groups().laneCounts().parked();
    }

    @Test
    void lanesThatAdvanceTogetherParkNothing() {
        produceInterleaved(3, 600);
        for (long first = 0; first < 600; first += 6) {
            long[] next = LongStream.range(first, first + 6).toArray();
            assertThat(poll()).isEqualTo(LongStream.of(next).boxed().toList());
            long entries = partition.index;
            assertThat(poll()).isEmpty();
            assertThat(partition.index).isEqualTo(entries);
            assertThat(parked()).isZero();
            ack(next);
        }
    }

    @Test
    void aFasterLaneParksOnlyWhatItOvertakes() {
        produceInterleaved(2, 600);
        assertThat(poll()).containsExactly(0L, 1L, 2L, 3L);
        ack(1, 3);
        assertThat(poll()).containsExactly(5L, 7L);
        assertThat(parked()).isEqualTo(2);
        ack(0, 2);
        assertThat(poll()).containsExactly(4L, 6L);
        assertThat(parked()).isZero();
    }

    @Test
    void whatArrivesBehindABacklogIsReached() {
        for (MessageTraits late : List.of(TestBatches.lane(9), MessageTraits.PLAIN, TestBatches.ttl(60_000))) {
            partition = new TestPartition();
            produceInterleaved(2, 5_000);
            assertThat(poll()).hasSize(4);
            assertThat(poll()).isEmpty();
            produce(List.of(late));
            assertThat(poll()).containsExactly(5_000L);
        }
    }

    @Test
    void aLaneBehindMoreBatchesThanOneLookReadsIsReached() {
        for (int i = 0; i < 1_100; i++) {
            produceInterleaved(1, 1);
        }
        produce(List.of(TestBatches.lane(9)));
        assertThat(poll()).containsExactly(0L, 1L);
        assertThat(poll()).containsExactly(1_100L);
    }

    @Test
    void aBlockedLaneIsParkedAndComesBackInOrder() {
        produceInterleaved(1, 20);
        assertThat(poll()).containsExactly(0L, 1L);
        partition.change(0, 1, held.get(0L), 5_000, true);
        assertThat(poll()).isEmpty();
        assertThat(parked()).isEqualTo(19);
        partition.now += 5_000;
        assertThat(poll()).containsExactly(0L, 1L);
    }

    @Test
    void anExpiredLeaseComesAgainFromANewLeaderBeforeTheBacklog() {
        produceInterleaved(2, 20);
        assertThat(poll()).hasSize(4);
        ack(0);
        partition.leaderChange();
        assertThat(poll()).isEmpty();
        partition.now += 10_000;
        assertThat(poll()).containsExactlyInAnyOrder(1L, 2L, 3L);
    }

    @Test
    void aReceiveThatDoesNotWaitFillsTheTableOfAStalledGroup() {
        partition = new TestPartition(new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 1_000, 10, 100, 20));
        produceInterleaved(2, 60);
        assertThat(poll()).hasSize(4);
        partition.committed(partition.leader.decideReceive(request(0), partition.now));
        assertThat(parked()).isEqualTo(16);
        partition.refused(partition.leader.decideReceive(request(5_000), partition.now), ErrorCode.BUSY);
    }

    /** Trims all messages, and returns how many the group lost. */
    private long trimAll() {
        long skipped = 0;
        Trimmed trimmed;
        do {
            trimmed = partition.committed(partition.leader.decideTrim(new Retention(0, -1, 0), partition.now));
            skipped += trimmed.skipped().getOrDefault(TestPartition.GROUP, 0L);
        } while (trimmed.stoppedShort());
        assertThat(partition.machine.logStartOffset()).isEqualTo(partition.machine.endOffset());
        return skipped;
    }

    private void ackAll() {
        List.copyOf(held.keySet()).forEach(this::ack);
    }

    @Test
    void retentionSparesTheBacklogThatWasNotParked() {
        for (int i = 0; i < 1_100; i++) {
            produceInterleaved(2, 2);
            if (i % 500 == 499 || i == 1_099) {
                poll();
            }
        }
        assertThat(parked()).isZero();
        ack(0, 2); // one lane is free when the trim comes
        assertThat(trimAll()).isZero();
        ackAll();
        for (long first = 4; first < 2_200; first += 4) {
            assertThat(poll()).containsExactlyInAnyOrder(first, first + 1, first + 2, first + 3);
            ackAll();
        }
    }

    @Test
    void retentionParksNoMoreThanTheTableTakes() {
        partition = new TestPartition(new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 1_000, 10, 100, 20));
        produceInterleaved(2, 60);
        assertThat(poll()).hasSize(4);
        assertThat(trimAll()).isEqualTo(40);
        assertThat(parked()).isEqualTo(16);
    }

    @Test
    void retentionParksNothingForAGroupThatBecameOrderly() {
        produceInterleaved(2, 60);
        assertThat(poll()).hasSize(4);
        ackAll();
        partition.committed(partition.leader.decideReceive(
                partition.receiveRequest(1).setOrderly(true).build(), partition.now));
        assertThat(trimAll()).isEqualTo(55);
    }

    @Test
    void aPollThatFindsNothingDoesNotScanTheBacklogAgain() {
        for (int i = 0; i < 600; i++) {
            produceInterleaved(1, 1);
        }
        assertThat(poll()).containsExactly(0L, 1L);
        partition.state.scanned = 0;
        assertThat(poll()).isEmpty();
        assertThat(partition.state.scanned).isZero();
    }

    @Test
    void aBusyLaneAmongFreeOnesCostsNoScanPerMessage() {
        for (int i = 0; i < 1_000; i++) {
            produce(List.of(TestBatches.lane(i % 2 == 0 ? 1 : 1 + i)));
        }
        partition.state.scanned = 0;
        assertThat(poll()).hasSizeGreaterThan(250);
        assertThat(partition.state.scanned).isLessThan(2_000);
    }

    @Test
    void noFreeLaneEverWaits() {
        Random random = new Random(1);
        long end = 0;
        TreeMap<Long, Integer> unacked = new TreeMap<>();
        for (int step = 0; step < 1_000; step++) {
            if (step == 0 || random.nextInt(6) == 0) {
                List<Integer> lanes = random.ints(1 + random.nextInt(12), 1, random.nextInt(10) == 0 ? 9 : 4)
                        .boxed()
                        .toList();
                produce(lanes.stream().map(TestBatches::lane).toList());
                for (int lane : lanes) {
                    unacked.put(end++, lane);
                }
            } else if (random.nextInt(50) == 0) {
                partition.leaderChange();
            } else if (!held.isEmpty()) {
                Integer lane = unacked.get(List.copyOf(held.keySet()).get(random.nextInt(held.size())));
                long head = head(unacked, lane);
                ack(head);
                unacked.remove(head);
            }
            for (int polls = 0; !poll().isEmpty(); polls++) {
                assertThat(polls).isLessThan(10);
            }
            for (int lane : Set.copyOf(unacked.values())) {
                assertThat(held).as("step %s, lane %s", step, lane).containsKey(head(unacked, lane));
            }
        }
    }

    private static long head(TreeMap<Long, Integer> unacked, int lane) {
        return unacked.keySet().stream()
                .filter(offset -> unacked.get(offset) == lane)
                .findFirst()
                .orElseThrow();
    }
}
