package io.raftmq.broker.partition.result;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.result.Portion.Stretch;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortionTest {
    private static final int LARGE = Portion.EXCERPT_FROM;

    private static QueueEntry stored(long offset, int count, long raftIndex, int length) {
        return new QueueEntry(offset, count, raftIndex, 0, length, 0, offset, 0, 0, raftIndex, false);
    }

    private static QueueEntry reference(long offset, int count, long raftIndex, int firstSlot) {
        return new QueueEntry(offset, count, raftIndex, 0, LARGE, firstSlot, offset, 0, 0, 99, false);
    }

    private static LeasedRun run(long offset, int count) {
        return new LeasedRun(offset, count, 1, 1, 0);
    }

    private static List<Portion> portions(List<QueueEntry> batches, LeasedRun... runs) {
        return Portion.of(new Received(batches, List.of(runs), 0));
    }

    @Test
    void runsInAnyOrderAreCutWhereBatchesEnd() {
        QueueEntry first = stored(100, 10, 1, LARGE);
        QueueEntry second = stored(110, 10, 2, LARGE);

        assertThat(portions(List.of(first, second), run(119, 1), run(108, 4), run(101, 1)))
                .containsExactly(
                        new Portion(first, List.of(new Stretch(101, 1, 1, 100), new Stretch(108, 2, 8, 100))),
                        new Portion(second, List.of(new Stretch(110, 2, 0, 110), new Stretch(119, 1, 9, 110))));
    }

    @Test
    void referencesToOneBatchAreOnePortion() {
        List<QueueEntry> queue = List.of(reference(0, 2, 7, 5), stored(2, 1, 8, LARGE), reference(3, 1, 7, 1));

        List<Portion> portions = portions(queue, run(1, 3));

        assertThat(portions).extracting(portion -> portion.slots().toString()).containsExactly("{1, 6}", "{0}");
        assertThat(portions.get(0).stretches()).containsExactly(new Stretch(1, 1, 6, 0), new Stretch(3, 1, 1, 3));
    }

    @Test
    void anEntryWithinAnotherOneHasNothingOfARunBehindIt() {
        QueueEntry all = stored(0, 10, 7, LARGE);

        assertThat(portions(List.of(all, reference(2, 1, 7, 2)), run(5, 1)))
                .containsExactly(new Portion(all, List.of(new Stretch(5, 1, 5, 0))));
    }

    @Test
    void anExcerptIsWorthItForHalfOfALargeBatchOrLess() {
        assertThat(isWorthAnExcerpt(stored(0, 10, 1, LARGE), 5)).isTrue();
        assertThat(isWorthAnExcerpt(stored(0, 10, 1, LARGE), 6)).isFalse();
        assertThat(isWorthAnExcerpt(stored(0, 10, 1, LARGE - 1), 1)).isFalse();
        assertThat(isWorthAnExcerpt(reference(0, 1, 1, 0), 1)).isTrue();
    }

    private static boolean isWorthAnExcerpt(QueueEntry batch, int leased) {
        return portions(List.of(batch), run(0, leased)).get(0).isWorthAnExcerpt();
    }
}
