package io.raftmq.broker.replica.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TurnsTest {
    private final List<GroupId> partitions =
            IntStream.range(0, 1_000).mapToObj(number -> new GroupId(7, number)).toList();

    @Test
    void eachPartitionHasOneTurnInAPeriodAndFewHaveItTogether() {
        Turns turns = new Turns(Duration.ofSeconds(30));
        assertThat(turns.apart()).isEqualTo(Duration.ofSeconds(1));
        List<GroupId> seen = new ArrayList<>();
        for (int step = 0; step < 30; step++) {
            List<GroupId> now = partitions.stream().filter(turns.next()).toList();
            assertThat(now).hasSizeLessThanOrEqualTo(50);
            seen.addAll(now);
        }
        assertThat(seen).containsExactlyInAnyOrderElementsOf(partitions);
        List<GroupId> first = partitions.stream().filter(turns.next()).toList();
        assertThat(seen).as("the next period is as this one").startsWith(first.toArray(GroupId[]::new));
    }

    @Test
    void aShortPeriodIsOneStep() {
        Turns turns = new Turns(Duration.ofMillis(200));
        assertThat(turns.apart()).isEqualTo(Duration.ofMillis(200));
        assertThat(partitions).allMatch(turns.next());
        assertThat(partitions).allMatch(turns.next());
    }
}
