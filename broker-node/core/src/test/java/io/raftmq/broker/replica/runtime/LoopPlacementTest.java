package io.raftmq.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoopPlacementTest {
    private final LoopPlacement<String> placement = new LoopPlacement<>(List.of("a", "b", "c"));

    @Test
    void smallTopicsFillTheLoopsEvenly() {
        assertThat(assign(1, 2)).containsExactly("a", "b");
        assertThat(assign(2, 2)).containsExactly("c", "a");
        assertThat(assign(3, 2)).containsExactly("b", "c");
    }

    @Test
    void aTopicStartsOnTheEmptiestLoopAndStillUsesAll() {
        assign(1, 9);
        List.of(1, 4, 7).forEach(partition -> placement.remove(new GroupId(1, partition)));
        assertThat(assign(2, 3)).containsExactly("b", "a", "c");
    }

    @Test
    void aReplicaThatIsStartedAgainCountsOnce() {
        assign(1, 1);
        assertThat(assign(1, 1)).containsExactly("a");
        assertThat(assign(2, 3)).containsExactly("b", "c", "a");
    }

    private List<String> assign(long topicUid, int partitions) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> placement.assign(new GroupId(topicUid, partition)))
                .toList();
    }
}
