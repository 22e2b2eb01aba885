package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.store.GroupId;
import io.raftmq.store.GroupState;
import io.raftmq.store.check.CheckCounters;
import io.raftmq.store.state.StateImport;
import io.raftmq.store.state.StateOptions;
import io.raftmq.store.state.StateStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real Raft groups compare their states. */
@Tag("cluster")
class StateCheckTest {
    private static final GroupId ID = new GroupId(1, 0);

    @TempDir
    Path dir;

    @Test
    void equalReplicasMatchAndAnIdleGroupAppendsNothing() {
        try (Cluster cluster = new Cluster(dir, 3)) {
            cluster.start(ID);
            cluster.awaitApplied(ID, cluster.propose(ID, 20, "a"));
            StoreNode leader = cluster.leader(ID);
            long term = leader.applier(ID).leaderTerm;
            long logBytes = leader.group(ID).logBytes();
            startChecks(cluster);
            Await.until(
                    "checks",
                    () -> cluster.nodes.stream().allMatch(node -> counters(node).checks() >= 3));
            long logBytesAfter = leader.group(ID).logBytes();
            assumeStillLeads(leader, term);
            assertThat(logBytesAfter).isEqualTo(logBytes);

            long checks = counters(leader).checks();
            Await.until("checks under load", () -> {
                cluster.propose(ID, 50, "b");
                return counters(leader).checks() >= checks + 10;
            });
            assertThat(cluster.nodes).allMatch(node -> counters(node).mismatches() == 0);
        }
    }

    @ParameterizedTest(name = "it leads: {0}")
    @ValueSource(booleans = {false, true})
    void theReplicaThatDiffersIsQuarantinedAlsoAfterARestart(boolean leads) {
        try (Cluster cluster = new Cluster(dir, 3)) {
            StoreNode odd = cluster.nodes.get(0);
            diverge(cluster, List.of(odd));
            StoreNode leader = leads ? odd : cluster.nodes.get(1);
            Await.until("the wanted leader", () -> {
                CompletableFuture<Void> unused = cluster.leader(ID).group(ID).transferLeadership(leader.self);
                return leader.group(ID).isLeader();
            });
            startChecks(cluster);

            Await.until("quarantined", () -> !odd.applier(ID).quarantines.isEmpty());
            assertThat(odd.applier(ID).quarantines.get(0)).contains("differs from the majority");
            assertThat(odd.group(ID).isLeader()).isFalse();
            assertThat(counters(odd).mismatches()).isPositive();
            cluster.propose(ID, 1, "served by the other two");

            odd.close();
            assertThat(odd.open().start(ID, Set.of()).quarantines)
                    .singleElement()
                    .asString()
                    .contains("differs from the majority");
            assertThat(cluster.nodes.subList(1, 3))
                    .allMatch(node -> node.applier(ID).quarantines.isEmpty());
        }
    }

    @ParameterizedTest(name = "{0} replicas, all different")
    @ValueSource(ints = {2, 3})
    void withoutAMajorityNobodyIsQuarantined(int replicas) {
        try (Cluster cluster = new Cluster(dir, replicas)) {
            diverge(cluster, cluster.nodes.subList(1, replicas));
            startChecks(cluster);
            Await.until(
                    "mismatches",
                    () -> cluster.nodes.stream().allMatch(node -> counters(node).mismatches() >= 2));
            cluster.awaitApplied(ID, cluster.propose(ID, 1, "still served"));
            assertThat(cluster.nodes).allMatch(node -> node.store().stats().quarantined() == 0);
        }
    }

    @Test
    void aLaggingReplicaIsComparedAtTheEmptyEntry() {
        try (Cluster cluster = new Cluster(dir, 3)) {
            cluster.start(ID);
            cluster.awaitApplied(ID, cluster.propose(ID, 1, "a"));
            StoreNode leader = cluster.leader(ID);
            long term = leader.applier(ID).leaderTerm;
            StoreNode slow = cluster.follower(ID);
            CountDownLatch hold = new CountDownLatch(1);
            slow.applier(ID).hold = hold;
            try {
                cluster.propose(ID, 5, "before the check");
                long logBytes = leader.group(ID).logBytes();
                startChecks(cluster);
                Await.until("the empty entry", () -> leader.group(ID).logBytes() > logBytes);
                cluster.propose(ID, 5, "behind the empty entry");
            } finally {
                hold.countDown();
            }
            Await.until("a check", () -> counters(slow).checks() > 0);
            assumeStillLeads(leader, term);
            assertThat(counters(leader).incomplete()).isZero();
            assertThat(counters(slow).mismatches()).isZero();
        }
    }

    /** An election, as after a pause of the machine, appends an entry and cuts a check short. */
    private static void assumeStillLeads(StoreNode leader, long term) {
        assumeTrue(leader.applier(ID).leaderTerm == term, "leadership moved");
    }

    private static void startChecks(Cluster cluster) {
        cluster.nodes.forEach(node -> node.store().stateChecks().start(Duration.ofMillis(50)));
    }

    private static CheckCounters counters(StoreNode node) {
        return node.store().stateChecks().counters();
    }

    /** Starts the group, and gives each of {@code nodes} an extra key of its own at an unchanged applied index. */
    private static void diverge(Cluster cluster, List<StoreNode> nodes) {
        cluster.start(ID);
        cluster.awaitApplied(ID, cluster.propose(ID, 20, "a"));
        for (StoreNode node : nodes) {
            node.close();
            try (StateStore store = StateStore.open(
                            new StateOptions(node.directory.resolve("state"), 4 << 20, 4 << 20),
                            (what, cause) -> node.faults.add(what),
                            () -> {});
                    StateImport copy = store.beginImport(ID)) {
                GroupState state = store.group(ID);
                state.scan(new byte[0], new byte[] {(byte) 0xff}, (key, value) -> {
                    copy.put(key, value);
                    return true;
                });
                copy.put(new byte[] {'z'}, new byte[] {(byte) nodes.indexOf(node)});
                copy.commit(state.appliedIndex(), state.appliedTerm(), local -> {});
            }
            node.open().start(ID, Set.of());
        }
    }
}
