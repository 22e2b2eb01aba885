package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.simulation.Simulation;
import io.raftmq.store.GroupId;
import io.raftmq.store.GroupOptions;
import io.raftmq.store.ReplicationStats;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many groups on one event loop, each with a single entry now and then. */
@Tag("cluster")
class SparseEntriesTest {
    private static final List<GroupId> GROUPS =
            IntStream.range(0, 24).mapToObj(i -> new GroupId(9, i)).toList();

    @TempDir
    Path directory;

    private Cluster cluster;
    private StoreNode leader;
    private StoreNode follower;

    @BeforeEach
    void start() {
        cluster = new Cluster(directory, 3);
        assumeTrue(Simulation.isActive());
        leader = cluster.nodes.get(0);
        follower = cluster.nodes.get(1);
        for (StoreNode node : List.of(follower, cluster.nodes.get(2), leader)) {
            GROUPS.forEach(
                    id -> node.start(new GroupOptions(id, cluster.addresses(), leader.self, true, node.eventLoop())));
        }
        GROUPS.forEach(id -> assertThat(cluster.leader(id)).isSameAs(leader));
        awaitApplied(commitOneEntryEach());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void groupsShareFsyncsAndCommitNotices() throws InterruptedException {
        Thread.sleep(2_000); // for the heartbeats that follow an election
        ReplicationStats before = follower.store().replication();

        List<Long> indexes = commitOneEntryEach();
        Thread.sleep(600);

        assertThat(GROUPS.stream().map(id -> follower.group(id).state().appliedIndex()))
                .isEqualTo(indexes);
        ReplicationStats after = follower.store().replication();
        assertThat(after.entriesReceived() - before.entriesReceived()).isEqualTo(GROUPS.size());
        assertThat(after.heartbeatsReceived() - before.heartbeatsReceived()).isBetween(1L, 2L);
        assertThat(after.logSyncs() - before.logSyncs()).isLessThan(GROUPS.size() / 2);
    }

    @Test
    void aReadBarrierAndANewLeaderSeeTheLastCommit() {
        GroupId first = GROUPS.get(0);
        long delivered = follower.applier(first).delivered.get();
        commitOneEntryEach();
        follower.group(first).catchUp().join();
        assertThat(follower.applier(first).delivered).hasValue(delivered + 1);

        List<Long> indexes = commitOneEntryEach();
        leader.close();
        GROUPS.forEach(
                id -> assertThat(cluster.leader(id).applier(id).delivered).hasValue(delivered + 2));
        awaitApplied(indexes);
    }

    private List<Long> commitOneEntryEach() {
        List<Ack> acks = leader.eventLoop()
                .submit(() -> GROUPS.stream()
                        .map(id -> Cluster.propose(leader, id, "x"))
                        .toList())
                .syncUninterruptibly()
                .getNow();
        return acks.stream().map(ack -> ack.index.join()).toList();
    }

    private void awaitApplied(List<Long> indexes) {
        GROUPS.forEach(id -> cluster.awaitApplied(id, indexes.get(id.partition())));
    }
}
