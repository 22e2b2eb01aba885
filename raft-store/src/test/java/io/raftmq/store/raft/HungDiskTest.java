package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.write.HungDisk;
import io.raftmq.store.transport.liveness.DiskHealth;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class HungDiskTest {
    private static final GroupId ID = new GroupId(1, 0);

    private final List<HungDisk> hung = new ArrayList<>();
    private Cluster cluster;

    @BeforeEach
    void start(@TempDir Path root) {
        cluster = new Cluster(root, 3);
        cluster.start(ID);
        cluster.awaitApplied(ID, cluster.propose(ID, 5, "before"));
    }

    @AfterEach
    void stop() {
        release();
        cluster.close();
    }

    @Test
    void aLeaderWhoseDiskHangsStopsLeadingAndTheOthersCommit() throws Exception {
        StoreNode old = cluster.leader(ID);
        hang(old);
        Cluster.propose(old, ID, "in flight");

        Await.until(
                "the listener is told, although an entry waits for the disk", () -> old.applier(ID).leaderTerm == 0);
        long last = cluster.propose(ID, 5, "meanwhile");

        StoreNode next = cluster.leader(ID);
        assertThat(next).isNotSameAs(old);
        Await.until("balancing avoids the node", () -> !next.group(ID).hasSteadyDisk(old.self));
        assertThat(next.group(ID).transferLeadership(old.self)).isCompletedExceptionally();

        release();
        cluster.awaitApplied(ID, last);
        assertThat(Applier.payloads(old.group(ID).state())).contains("before4", "meanwhile4");
        assertThat(old.applier(ID).quarantines).isEmpty();
    }

    @Test
    void theOthersElectALeaderIfTheHungOneCannotTransfer() throws Exception {
        StoreNode old = cluster.leader(ID);
        hang(old);
        // JRaft transfers nothing during a membership change, and this one never ends: the newcomer runs no replica.
        cluster.addNode();
        var unused = old.group(ID).changeVoters(cluster.addresses());

        Await.until(
                "another leader",
                () -> cluster.nodes.subList(0, 3).stream()
                        .anyMatch(node -> node != old && node.group(ID).isLeader()));

        Await.until("the old one stops", () -> old.applier(ID).leaderTerm == 0);
        assertThat(cluster.propose(ID, 1, "meanwhile")).isPositive();
    }

    @Test
    void leadershipStaysWhenAllDisksHang() throws Exception {
        StoreNode leader = cluster.leader(ID);
        long term = leader.applier(ID).leaderTerm;
        for (StoreNode node : cluster.nodes) {
            hang(node);
        }
        Ack ack = Cluster.propose(leader, ID, "in flight");

        Await.until(
                "past both thresholds",
                () -> cluster.nodes.stream()
                        .allMatch(node -> node.store().diskStalledMillis() > 2 * DiskHealth.HUNG_MILLIS + 1_000));
        release();

        Await.until("the entry commits", ack.index::isDone);
        assertThat(ack.index).isCompleted();
        assertThat(leader.applier(ID).leaderTerm).isEqualTo(term);
    }

    private void hang(StoreNode node) throws Exception {
        HostResources resources = (HostResources) field(field(node.store(), "host"), "resources");
        hung.add(new HungDisk(resources.commitLog()));
    }

    private void release() {
        hung.forEach(HungDisk::close);
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
