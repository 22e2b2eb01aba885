package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.DrainNodeRequest;
import io.raftmq.client.wire.proto.MovePartitionRequest;
import io.raftmq.client.wire.proto.RebalanceRequest;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.placement.MoveWaits;
import io.raftmq.meta.placement.NodeReports;
import io.raftmq.meta.placement.SiteMoves;
import io.raftmq.store.GroupId;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SiteSwitchRulesTest {

    @Test
    void aSwitchReusesCopiesAndMovesTheMetadataLast() {
        SiteWorld sites = new SiteWorld(4, 4).withTopic(40);
        MetadataImage before = sites.image();
        assertThat(sites.switchTo("b").getPartitionsLeft()).isEqualTo(40);
        for (int round = 0; round < 30; round++) {
            sites.switchTo("b");
            sites.world.ask(
                    ApiKey.REBALANCE,
                    RebalanceRequest.newBuilder().setMaxConcurrent(1).build());
            sites.world.newLeader();
            sites.round();
            assertThat(sites.partitions()).filteredOn(Partition::moving).hasSizeLessThanOrEqualTo(16);
            if (SiteMoves.left(sites.image()) > 0) {
                assertThat(sites.metadataSites()).containsOnly("a");
            }
            for (Partition partition : sites.partitions()) {
                Partition old = before.partition(partition.id()).orElseThrow();
                assertThat(old.standbys()).allMatch(copy -> partition.belongsTo(copy.peer()));
                assertThat(old.replicas()).anyMatch(voter -> partition.belongsTo(voter.peer()));
            }
        }
        sites.assertAtRest("b", "a");
    }

    @Test
    void aSwitchThatCannotFinishIsRefusedWithTheCause() {
        SiteWorld sites = new SiteWorld(3, 2).withTopic(4);
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> sites.switchTo("c")))
                .hasMessageContaining("the standby site is b");
        assertThat(refused(ErrorCode.INVALID_PLACEMENT, () -> sites.switchTo("b")))
                .hasMessageContaining("needs 3 nodes");
        sites.start(6, "b");
        sites.running.get(6).setMaxReplicas(3);
        sites.heartbeats();
        assertThat(refused(ErrorCode.INVALID_PLACEMENT, () -> sites.switchTo("b")))
                .hasMessageContaining("limit of 3 replicas");
        sites.running.get(6).setMaxReplicas(0);
        sites.disk(1, 1_000, 100);
        sites.disk(6, 350, 0);
        sites.heartbeats();
        assertThat(refused(ErrorCode.INVALID_PLACEMENT, () -> sites.switchTo("b")))
                .hasMessageContaining("add disk space");
        sites.kill(6);
        assertThat(refused(ErrorCode.INVALID_PLACEMENT, () -> sites.switchTo("b")))
                .hasMessageContaining("too few of its nodes are alive");
        sites.start(6, "b");
        sites.heartbeats();
        sites.assertAtRest("a", "b");
        sites.switchTo("b");
        assertThat(sites.image().sites().active()).isEqualTo("b");
    }

    @Test
    void aSwitchToASiteThatDiesCanBeReversed() {
        SiteWorld sites = new SiteWorld(3, 3).withTopic(20);
        sites.switchTo("b");
        sites.round();
        sites.kill(4, 5, 6);
        sites.settle();
        assertThat(new MoveWaits(sites.image(), NodeReports.NONE).reasons())
                .isNotEmpty()
                .allMatch(reason -> reason.endsWith("is down"));
        assertThat(refused(
                        ErrorCode.INVALID_PLACEMENT,
                        () -> sites.world.ask(
                                ApiKey.MOVE_PARTITION,
                                MovePartitionRequest.newBuilder().setTopic("t").build())))
                .hasMessageContaining("switch back");
        sites.switchTo("a");
        sites.settle();
        sites.assertAtRest("a", "b");
    }

    @Test
    void aPartitionWithVacanciesIsCopiedAndSwitched() {
        SiteWorld sites = new SiteWorld(3, 0).withTopic(1);
        GroupId id = sites.partitions().get(0).id();
        sites.kill(2, 3);
        sites.world.report(1, id, 100, 1, List.of(sites.node(1).peer()), List.of());
        sites.world.commit(List.of(PartitionRules.targeted(
                        id,
                        List.of(sites.node(1).replica(), Replica.vacancy(1), Replica.vacancy(2)),
                        Replica.UNKNOWN_NODE)
                .build()));
        List.of(4, 5, 6).forEach(node -> sites.start(node, "b"));
        sites.settle();
        assertThat(sites.sitesOf(sites.partitions().get(0).learners())).containsExactly("b");
        sites.switchTo("b");
        sites.settle();
        sites.assertAtRest("b", "a");
    }

    @Test
    void aStandbyThatARecoveryMadeTheVoterHandsOver() {
        SiteWorld sites = new SiteWorld(3, 1).withTopic(1);
        sites.world.report(
                4, sites.partitions().get(0).id(), 100, 1, List.of(sites.node(4).peer()), List.of());
        for (int round = 0; round < 10; round++) {
            sites.round();
            assertThat(sites.partitions().get(0).touches(4)).isTrue();
        }
        sites.assertAtRest("a", "b");
    }

    @Test
    void randomHistoriesKeepVotersInOneSiteAndComeToRest() {
        long first = Long.getLong("chaos.seed", 1);
        for (int i = 0; i < Integer.getInteger("sites.histories", 3); i++) {
            long seed = first + i;
            assertThatCode(() -> history(new Random(seed))).as("seed %d", seed).doesNotThrowAnyException();
        }
    }

    private static void history(Random random) {
        SiteWorld sites = new SiteWorld(4, 4).withTopic(20);
        for (int step = 0; step < 60; step++) {
            try {
                disturb(sites, random, step);
            } catch (MetaException refusal) {
                assertThat(refusal.code()).isIn(ErrorCode.INVALID_PLACEMENT, ErrorCode.INVALID_ARGUMENT);
            }
            List<Partition> stale = sites.partitions(); // a leader may act on a goal that has just been replaced
            sites.tick();
            stale.stream().filter(partition -> random.nextBoolean()).forEach(sites::step);
            sites.stepMetadata();
            assertThat(Set.copyOf(sites.metadataSites())).hasSize(1);
            assertThat(sites.partitions())
                    .allMatch(partition ->
                            Set.copyOf(sites.sitesOf(partition.goal())).size() == 1);
        }
        for (int id = 1; id <= 8; id++) {
            sites.start(id, sites.node(id).site());
            sites.world.ask(
                    ApiKey.DRAIN_NODE,
                    DrainNodeRequest.newBuilder().setNodeId(id).setUndo(true).build());
        }
        sites.settle();
        sites.alter(TopicSettingsChange.newBuilder().setReplicationFactor(3));
        sites.settle();
        sites.assertAtRest(sites.image().sites().active(), sites.image().sites().standby());
    }

    private static void disturb(SiteWorld sites, Random random, int step) {
        Node node = sites.node(1 + random.nextInt(8));
        switch (random.nextInt(14)) {
            case 0, 1, 2 -> sites.switchTo(node.site());
            case 3 -> sites.kill(node.id());
            case 4 -> sites.world.newLeader();
            case 5 -> sites.world.create("t" + step, 1, 3);
            case 6 -> sites.alter(TopicSettingsChange.newBuilder().setStandbyReplicas(random.nextInt(3)));
            case 7 -> sites.alter(TopicSettingsChange.newBuilder().setReplicationFactor(1 + random.nextInt(3)));
            case 8 -> sites.drain(node.id());
            default -> sites.start(node.id(), node.site());
        }
    }
}
