package io.raftmq.broker.partition.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.TestState;
import io.raftmq.broker.partition.format.PartitionRecord.Trim;
import io.raftmq.broker.partition.model.lite.LaneRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the index with a set of offsets for each lane, at sizes that give its tree several levels. */
class LiteIndexTest {
    private final PartitionHead head = new PartitionHead();
    private final Replica running = new Replica();
    private final Replica restarting = new Replica();
    private final List<Long> laneByOffset = new ArrayList<>();
    private final Map<Long, NavigableSet<Long>> retained = new HashMap<>();
    private Random random = new Random(1);

    private final class Replica {
        final TestState state = new TestState();
        final StateOverlay rows = new StateOverlay(state);
        LiteIndex index = load();
        TestState.Batch batch = state.batch();

        LiteIndex load() {
            return new LiteIndex(rows, head, new LaneTree(rows, head));
        }

        void change(Consumer<LiteIndex> change) {
            rows.writesTo(batch);
            change.accept(index);
        }

        /** Returns the number of changed rows. */
        int commit() {
            int writes = rows.writes();
            batch.commit();
            rows.committed();
            batch = state.batch();
            return writes;
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("chaos.seed", 1);
        return LongStream.range(0, Long.getLong("lite.seeds", 3)).map(i -> first + i);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void itFindsWhatIsRetainedAndLeavesNoRow(long seed) {
        random = new Random(seed);
        // Many lanes, few lanes, or lanes that differ only in their last bits.
        long[] lanes = switch (Math.floorMod(seed, 3)) {
            case 0 -> random.longs(5_000).toArray();
            case 1 -> random.longs(100).toArray();
            default -> LongStream.range(-64, 0).toArray();
        };
        LongSupplier skewed =
                () -> random.nextInt(50) == 0 ? 0 : lanes[random.nextInt(random.nextInt(4) == 0 ? 3 : lanes.length)];
        List<LaneRun> older = runs(100, skewed);
        append(runs(2_000, skewed));
        change(index -> index.prepend(older));
        for (int step = 0; step < 150; step++) {
            switch (random.nextInt(12)) {
                case 0 ->
                    trim(
                            random.nextInt(4) == 0
                                    ? laneByOffset.size() - random.nextInt(200)
                                    : head.logStart() + random.nextInt(500));
                case 1, 2, 3 -> append(runs(1 + random.nextInt(1_000), skewed));
                default -> append(runs(1 + random.nextInt(20), skewed));
            }
            check(lanes[0]);
            check(lanes[random.nextInt(lanes.length)]);
            if (random.nextInt(4) == 0) {
                running.commit();
            }
        }
        running.commit();
        assertThat(running.state.dump()).isEqualTo(restarting.state.dump());
        while (head.logStart() < laneByOffset.size()) {
            trim(head.logStart() + random.nextInt(4_000));
            check(lanes[random.nextInt(lanes.length)]);
        }
        assertThat(restarting.state.dump()).isEmpty();
    }

    @Test
    void manyLanesShareEachWrite() {
        int writes = 0;
        for (int batch = 0; batch < 50; batch++) {
            running.change(index -> index.append(runs(1_000, random::nextLong)));
            writes += running.commit();
        }
        assertThat(writes).isLessThan(50_000 / 20);
    }

    private List<LaneRun> runs(int count, LongSupplier lanes) {
        List<LaneRun> runs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            LaneRun run = new LaneRun(lanes.getAsLong(), laneByOffset.size(), random.nextInt(4) == 0 ? 3 : 1);
            runs.add(run);
            for (long offset = run.first(); offset < run.end(); offset++) {
                laneByOffset.add(run.lane());
                offsetsOf(run.lane()).add(offset);
            }
        }
        return runs;
    }

    private void append(List<LaneRun> runs) {
        change(index -> index.append(runs));
    }

    private void trim(long wanted) {
        long logStart = Math.min(wanted, laneByOffset.size());
        if (logStart <= head.logStart()) {
            return;
        }
        Map<Long, Boolean> emptied = new HashMap<>();
        for (long offset = head.logStart(); offset < logStart; offset++) {
            long lane = laneByOffset.get((int) offset);
            offsetsOf(lane).remove(offset);
            emptied.put(lane, offsetsOf(lane).isEmpty());
        }
        emptied.remove(0L);
        change(index -> assertThat(index.trim(logStart)).isEqualTo(emptied));
        head.trim(new Trim(logStart, 0, 0));
    }

    private void change(Consumer<LiteIndex> change) {
        running.change(change);
        restarting.index = restarting.load();
        restarting.change(change);
        restarting.commit();
    }

    private void check(long lane) {
        NavigableSet<Long> offsets = offsetsOf(lane);
        long from = random.nextLong(Math.max(0, head.logStart() - 100), laneByOffset.size() + 1L);
        long to = random.nextLong(from, laneByOffset.size() + 1L);
        int max = random.nextInt(200);
        LiteIndex index = running.index;
        assertThat(index.end(lane)).isEqualTo(offsets.isEmpty() ? 0 : offsets.last() + 1);
        assertThat(index.count(lane, 0, laneByOffset.size())).isEqualTo(offsets.size());
        assertThat(index.count(lane, from, to))
                .isEqualTo(offsets.subSet(from, to).size());
        assertThat(index.next(lane, from, max).stream()
                        .flatMap(run -> LongStream.range(run.first(), run.end()).boxed())
                        .toList())
                .isEqualTo(offsets.tailSet(from).stream().limit(max).toList());
    }

    private NavigableSet<Long> offsetsOf(long lane) {
        return retained.computeIfAbsent(lane, absent -> new TreeSet<>());
    }
}
