package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import io.raftmq.store.GroupOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ManyGroupsTest {
    private static final int GROUPS = 64;

    @TempDir
    Path directory;

    @Test
    void sixtyFourGroupsOnThreeNodesEachElectAndCommit() {
        try (Cluster cluster = new Cluster(directory, 3)) {
            List<GroupId> groups = new ArrayList<>();
            for (int i = 0; i < GROUPS; i++) {
                groups.add(new GroupId(9, i));
            }
            groups.forEach(cluster::start);
            // Followers of a quiet group learn of a commit after a delay. These delays overlap.
            Map<GroupId, Long> lastIndexes = new HashMap<>();
            groups.forEach(group -> lastIndexes.put(group, cluster.propose(group, 3, "x")));
            lastIndexes.forEach(cluster::awaitApplied);
            cluster.nodes.forEach(node -> assertThat(node.faults).isEmpty());
            Await.until(
                    "each group to have one leader",
                    () -> cluster.nodes.stream()
                                    .mapToInt(node -> node.store().stats().leading())
                                    .sum()
                            == GROUPS);
        }
    }

    @Test
    void aNewGroupIsLedByWhoWasNamedOrElseByAnother() {
        try (Cluster cluster = new Cluster(directory, 3)) {
            GroupId acquainting = new GroupId(8, 0);
            cluster.start(acquainting);
            cluster.awaitApplied(acquainting, cluster.propose(acquainting, 1, "x"));

            for (int i = 0; i < 9; i++) {
                StoreNode named = cluster.nodes.get(i % 3);
                GroupOptions group = new GroupOptions(new GroupId(9, i), cluster.addresses(), named.self, true, null);
                cluster.nodes.forEach(node -> node.start(group));
                assertThat(cluster.leader(group.id())).isSameAs(named);
            }

            GroupOptions forsaken =
                    new GroupOptions(new GroupId(10, 0), cluster.addresses(), cluster.nodes.get(0).self, true, null);
            cluster.nodes.subList(1, 3).forEach(node -> node.start(forsaken));
            assertThat(cluster.propose(forsaken.id(), 1, "x")).isPositive();
        }
    }
}
