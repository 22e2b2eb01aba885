package io.raftmq.store.transport.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReviewQueueTest {
    @Test
    void reviewsEachOnceInSlicesAndTheMostRecentlyUsedFirst() {
        List<Integer> reviewed = new ArrayList<>();
        List<Runnable> later = new ArrayList<>();
        ReviewQueue<Integer> queue = new ReviewQueue<>(reviewed::add, (millis, task) -> later.add(task));
        List<Integer> all = IntStream.range(0, 1_001).boxed().toList();
        queue.add(all, replica -> replica == 900 ? 0 : 1);
        queue.add(List.of(800), replica -> 1);
        assertThat(reviewed).hasSize(ReviewQueue.SLICE).startsWith(900);
        while (!later.isEmpty()) {
            later.remove(0).run();
        }
        assertThat(reviewed.stream().sorted().toList()).isEqualTo(all);
    }
}
