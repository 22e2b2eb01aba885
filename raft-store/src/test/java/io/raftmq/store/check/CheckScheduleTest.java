package io.raftmq.store.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CheckScheduleTest {
    private final CheckSchedule schedule = new CheckSchedule(8_000, new SplittableRandom(1));

    @Test
    void eachGroupIsCheckedOnceAnIntervalAndTheChecksAreSpread() {
        Set<GroupId> led =
                IntStream.range(0, 4_000).mapToObj(i -> new GroupId(1, i)).collect(Collectors.toSet());
        List<GroupId> checked = new ArrayList<>();
        for (long now = 0; now <= 8_000; now += 100) {
            List<GroupId> due = schedule.due(led, now);
            assertThat(due).hasSizeLessThan(100);
            for (GroupId group : due) {
                schedule.checked(group, true, now + 1);
                checked.add(group);
            }
        }
        assertThat(checked).hasSameSizeAs(led).doesNotHaveDuplicates();
    }

    @Test
    void aCheckWithoutAFullMatchIsRepeatedSooner() {
        GroupId group = new GroupId(1, 0);
        schedule.checked(group, false, 0);
        assertThat(schedule.due(Set.of(group), 999)).isEmpty();
        assertThat(schedule.due(Set.of(group), 1_000)).containsExactly(group);
        assertThat(schedule.due(Set.of(), 1_000)).as("no longer led").isEmpty();
    }
}
