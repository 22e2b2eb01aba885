package io.raftmq.client.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.GroupCanaries;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.GroupDescription.Mode;
import io.raftmq.client.GroupDescription.Progress;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.TopicPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupReportTest {
    @Test
    void dueRetriesAreUnreadOnlyWhileTheGroupHasMembersAndNoneIsTheirReader() {
        assertThat(withDueRetry("departed", List.of("pull")).unreadRetries()).isPresent();
        assertThat(withDueRetry("", List.of("pull")).unreadRetries()).isPresent();
        assertThat(withDueRetry("push", List.of("pull", "push")).unreadRetries())
                .isEmpty();
        assertThat(withDueRetry("departed", List.of()).unreadRetries()).isEmpty();
    }

    private static GroupReport withDueRetry(String lastReader, List<String> members) {
        GroupDescription group = new GroupDescription(
                "billing",
                Mode.QUEUE_BOUND,
                1,
                Map.of(),
                members,
                0,
                Map.of(),
                GroupSettings.unchanged(),
                true,
                List.of());
        Progress retries = new Progress(new TopicPartition("%RETRY%billing", 0), 0, 0, 1, 0, -1, 0, "", lastReader, 0);
        return new GroupReport(group, List.of(retries), List.of(), GroupCanaries.NONE, Map.of());
    }
}
