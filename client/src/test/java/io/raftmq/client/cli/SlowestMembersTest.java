package io.raftmq.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.GroupDescription;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlowestMembersTest {
    @Test
    void namesTheMemberBehindABroadcastGroupsLagAndWhetherItIsLive() {
        GroupDescription group = new GroupDescription(
                "all",
                GroupDescription.Mode.BROADCAST,
                1,
                Map.of("t", "*"),
                List.of("pod-2"),
                0,
                Map.of(),
                GroupSettings.unchanged());
        List<GroupDescription.Progress> progress = IntStream.range(0, 2)
                .mapToObj(partition ->
                        new GroupDescription.Progress(new TopicPartition("t", partition), 10, 0, 25, 0, -1, 0, "pod-1"))
                .toList();
        assertThat(SlowestMembers.note(group, progress))
                .containsPattern("pod-1 +30 +no")
                .contains("7 days");
    }
}
