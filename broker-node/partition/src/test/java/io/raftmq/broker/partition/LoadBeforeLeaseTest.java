package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestBatches.lane;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.filter.Screen;
import io.raftmq.broker.partition.decide.ReadableBatches;
import io.raftmq.broker.partition.decide.Sifting;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import io.raftmq.client.wire.MessageTraits;
import io.raftmq.client.wire.proto.ReceiveRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a receive leases while some batches are only in the archive. Each message here has a batch of its own. */
class LoadBeforeLeaseTest {
    private static final MessageTraits PLAIN = MessageTraits.PLAIN;

    private final TestPartition p = new TestPartition();
    private final List<Long> asked = new ArrayList<>();
    private LongPredicate unloaded = offset -> false;

    @Test
    void theCursorStopsAtAnUnloadedBatchAndWaitingCostsNothing() {
        produce(PLAIN, PLAIN, PLAIN);
        unloaded = offset -> offset == 1;
        ackAll(receive(10), 0L);
        long index = p.index;

        p.now += 3_600_000;
        assertThat(receive(10).isInVain()).isTrue();
        assertThat(receive(p.receiveRequest(0).setWatch(true), null).isInVain()).isTrue();
        assertThat(p.index).isEqualTo(index);

        unloaded = offset -> false;
        Received rest = receive(10);
        assertThat(offsets(rest)).containsExactly(1L, 2L);
        assertThat(rest.leases()).extracting(LeasedRun::attempt).containsOnly(1);
    }

    @Test
    void archivedRetriesHoldUpNeitherLocalRetriesNorNewMessages() {
        failEach(201);
        produce(PLAIN);
        unloaded = offset -> offset < 200;

        ackAll(receive(1), 200L);
        asked.clear();
        ackAll(receive(1_000), 201L);
        assertThat(asked).hasSizeLessThan(40);

        unloaded = offset -> false;
        Received retries = receive(1_000);
        assertThat(offsets(retries)).hasSize(200);
        assertThat(retries.leases()).extracting(LeasedRun::attempt).containsOnly(2);
    }

    @Test
    void aFilterRereadsOnlyRetriesThatAreLoaded() {
        failEach(3);
        unloaded = offset -> offset < 2;
        Sifting afterElection = new Sifting(new Screen(3), List.of(), List.of(), 3, false);

        receive(p.receiveRequest(1), afterElection);

        assertThat(afterElection.unchecked())
                .extracting(Sifting.Unchecked::from)
                .containsExactly(2L);
    }

    @Test
    void anUnloadedMessageHoldsUpOnlyItsOwnMessageGroup() {
        produce(lane(7), lane(7), lane(7));
        ackAll(receive(10), 0L);
        unloaded = offset -> offset == 1;
        produce(lane(7), lane(8));
        ackAll(receive(p.receiveRequest(10).setLaneRun(10), null), 4L);

        unloaded = offset -> offset == 2;
        ackAll(receive(p.receiveRequest(10).setLaneRun(10), null), 1L);
    }

    @Test
    void aLowerPriorityDoesNotOvertakeDuringALoad() {
        produce(PLAIN, TestBatches.priority(2));
        unloaded = offset -> offset == 1;
        assertThat(receive(1).isInVain()).isTrue();

        unloaded = offset -> false;
        ackAll(receive(1), 1L);
        ackAll(receive(1), 0L);
    }

    @Test
    void expiredMessagesAndThoseBeyondTheBudgetAreNotLoaded() {
        produce(TestBatches.ttl(1_000), PLAIN, PLAIN);
        p.now += 2_000;
        ackAll(receive(p.receiveRequest(10).setMaxBytes(1), null), 1L);
        assertThat(asked).containsExactly(1L);
    }

    @Test
    void randomEvictionsChangeNeitherOrderNorAttempts() {
        long seed = Long.getLong("chaos.seed", 1);
        Random random = new Random(seed);
        int[] lanes = random.ints(200, -3, 4).map(lane -> Math.max(0, lane)).toArray();
        for (int lane : lanes) {
            produce(lane > 0 ? lane(lane) : TestBatches.priority(random.nextInt(8) / 6));
        }
        Map<Long, Integer> attempts = new HashMap<>();
        List<Long> acked = new ArrayList<>();
        for (int round = 0; round < 10_000 && acked.size() < lanes.length; round++) {
            Set<Long> evicted = random.longs(8, 0, 20).boxed().collect(Collectors.toSet());
            unloaded = offset -> evicted.contains(offset / 10);
            p.now++;
            for (LeasedRun run : receive(1 + random.nextInt(20)).leases()) {
                for (long offset = run.firstOffset(); offset < run.firstOffset() + run.count(); offset++) {
                    assertThat(unloaded.test(offset)).as("seed %d", seed).isFalse();
                    assertThat(run.attempt()).as("seed %d", seed).isEqualTo(attempts.merge(offset, 1, Integer::sum));
                    if (run.attempt() < 4 && random.nextBoolean()) {
                        p.change(offset, 1, run.leaseId(), random.nextInt(5), true);
                    } else {
                        p.ack(offset, 1, run.leaseId());
                        acked.add(offset);
                    }
                }
            }
        }
        assertThat(acked).as("seed %d", seed).hasSize(lanes.length).doesNotHaveDuplicates();
        acked.stream()
                .filter(offset -> lanes[offset.intValue()] > 0)
                .collect(Collectors.groupingBy(offset -> lanes[offset.intValue()]))
                .values()
                .forEach(lane -> assertThat(lane).as("seed %d", seed).isSorted());
    }

    private void produce(MessageTraits... messages) {
        for (MessageTraits message : messages) {
            p.committed(p.leader.decideProduce(
                    message.equals(PLAIN) ? TestBatches.plain(1) : TestBatches.with(List.of(message)), p.now));
        }
    }

    private void failEach(int count) {
        for (int offset = 0; offset < count; offset++) {
            produce(PLAIN);
            p.change(offset, 1, receive(1).leases().get(0).leaseId(), 1_000, true);
        }
        p.now += 1_000;
    }

    private void ackAll(Received received, Long... expected) {
        assertThat(offsets(received)).containsExactly(expected);
        received.leases().forEach(run -> p.ack(run.firstOffset(), run.count(), run.leaseId()));
    }

    private Received receive(int messages) {
        return receive(p.receiveRequest(messages), null);
    }

    private Received receive(ReceiveRequest.Builder request, @Nullable Sifting sifting) {
        ReadableBatches readable = (batch, retry) -> {
            asked.add(batch.baseOffset());
            return !unloaded.test(batch.baseOffset());
        };
        return p.committed(p.leader.decideReceive(request.build(), sifting, bytes -> true, readable, p.now));
    }

    private static List<Long> offsets(Received received) {
        return received.leases().stream()
                .flatMap(run -> LongStream.range(run.firstOffset(), run.firstOffset() + run.count())
                        .boxed())
                .toList();
    }
}
