package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.MovePartitionRequest;
import io.raftmq.client.wire.proto.PlanRebalanceRequest;
import io.raftmq.client.wire.proto.PlanRebalanceResponse;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.client.wire.proto.RestoreMetadataResponse;
import io.raftmq.client.wire.proto.RestorePartitionStep;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.GroupId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StandbyPlacementTest {
    private static final long GIB = 1L << 30;

    @Test
    void otherRacksGiveTheStandbySiteNoVotes() {
        SiteWorld sites = new SiteWorld(4, 3);
        for (int id = 1; id <= 7; id++) {
            sites.start(id, sites.node(id).site(), 0, id <= 4 ? "r" : "r" + id, FeatureLevel.SUPPORTED);
        }
        sites.withTopic(12).drain(1);
        sites.settle();
        sites.assertAtRest("a", "b");
        var plan = (PlanRebalanceResponse)
                sites.world.ask(ApiKey.PLAN_REBALANCE, PlanRebalanceRequest.getDefaultInstance());
        assertThat(plan.getMovesList())
                .noneMatch(move -> move.getToList().stream().anyMatch(sites.image()::isStandby));
        assertThat(refused(ErrorCode.INVALID_PLACEMENT, () -> sites.drain(2)))
                .hasMessageContaining("start another node");
        assertThat(refused(ErrorCode.INVALID_PLACEMENT, () -> sites.world.create("wide", 1, 4)))
                .hasMessageContaining("in the active site");
        assertThat(refused(
                        ErrorCode.INVALID_PLACEMENT,
                        () -> sites.world.ask(
                                ApiKey.MOVE_PARTITION,
                                MovePartitionRequest.newBuilder()
                                        .setTopic("t")
                                        .addReplicas(5)
                                        .build())))
                .hasMessageContaining("standby site");
    }

    @Test
    void copiesFollowTheTopicAndSpreadOverRacks() {
        SiteWorld sites = new SiteWorld(1, 3);
        for (int id = 2; id <= 4; id++) {
            sites.start(id, "b", 0, id < 4 ? "x" : "y", FeatureLevel.SUPPORTED);
        }
        sites.withTopic(6);
        assertThat(List.of(2, 3, 4)).allMatch(id -> sites.copiesOn(id) == 2);
        sites.alter(TopicSettingsChange.newBuilder().setStandbyReplicas(2));
        sites.world.ask(
                ApiKey.ALTER_TOPIC,
                AlterTopicRequest.newBuilder().setName("t").setPartitions(30).build());
        sites.settle();
        sites.assertAtRest("a", "b");
        assertThat(sites.copiesOn(4)).isEqualTo(30);
        sites.alter(TopicSettingsChange.newBuilder().setStandbyReplicas(0));
        sites.settle();
        sites.assertAtRest("a", "b");
    }

    @Test
    void aDeadOrFullStandbyRefusesNoTopic() {
        SiteWorld sites = new SiteWorld(1, 1);
        sites.kill(2);
        sites.withTopic(5).start(2, "b");
        sites.disk(2, 0, 0);
        sites.settle();
        assertThat(sites.copiesOn(2)).isZero();
        sites.running.get(2).clearDisk().setMaxReplicas(3);
        sites.settle();
        sites.world.create("more", 2, 0);
        sites.settle();
        assertThat(sites.copiesOn(2)).isEqualTo(3);
        sites.running.get(2).setMaxReplicas(0);
        sites.settle();
        sites.assertAtRest("a", "b");
    }

    @Test
    void largeCopiesTakeTurnsAndNeedRoom() {
        SiteWorld sites = new SiteWorld(1, 0).withTopic(12);
        sites.disk(1, GIB, GIB);
        sites.start(2, "b");
        sites.settle();
        assertThat(sites.copiesOn(2)).isEqualTo(4);
        sites.disk(2, 100 * GIB, GIB / 2).getReplicasBuilderList().forEach(size -> size.setIncomplete(true));
        sites.world.newLeader();
        sites.world.heartbeat(2);
        sites.world.tick();
        sites.settle();
        assertThat(sites.copiesOn(2)).isEqualTo(4);
        sites.disk(2, 2 * GIB + 1, GIB);
        sites.settle();
        assertThat(sites.copiesOn(2)).isEqualTo(6);
        sites.disk(2, 100 * GIB, GIB);
        sites.world.create("new", 1, 0);
        sites.settle();
        assertThat(sites.copiesOn(2)).isEqualTo(11);
        assertThat(sites.partitions()).noneMatch(Partition::moving);
    }

    @Test
    void aDeadNodeKeepsItsCopiesAndAnEmptiedOneIsRefilled() {
        SiteWorld sites = new SiteWorld(1, 2).withTopic(6);
        sites.kill(2);
        sites.settle();
        assertThat(sites.copiesOn(2)).isEqualTo(3);
        sites.start(2, "b", 1, "", FeatureLevel.SUPPORTED);
        sites.settle();
        sites.assertAtRest("a", "b");
        assertThat(sites.copiesOn(2)).isPositive();
        assertThat(sites.copiesOn(2) + sites.copiesOn(3)).isEqualTo(6);
    }

    @Test
    void copiesSpreadToANewNodeAndLeaveADrainingOne() {
        SiteWorld sites = new SiteWorld(1, 1).withTopic(40);
        assertThat(refused(ErrorCode.INVALID_PLACEMENT, () -> sites.drain(2)))
                .hasMessageContaining("no other live node of site b");
        sites.start(3, "b");
        sites.settle();
        assertThat(sites.copiesOn(3)).isBetween(15L, 20L);
        sites.drain(2);
        sites.settle();
        assertThat(sites.copiesOn(3)).isEqualTo(40);
        sites.assertAtRest("a", "b");
    }

    @Test
    void aCorruptCopyIsErasedAndMadeAgain() {
        SiteWorld sites = new SiteWorld(1, 1).withTopic(1);
        GroupId id = sites.partitions().get(0).id();
        sites.running.get(2).addDamagedBuilder().setTopicUid(id.topicUid());
        sites.tick();
        sites.world.now += World.REBUILD_AFTER_MS;
        sites.settle();
        assertThat(sites.image()
                        .mayErase(id, 2, sites.node(2).peer(), sites.node(2).epoch()))
                .isTrue();
        sites.running.get(2).clearDamaged();
        sites.settle();
        sites.assertAtRest("a", "b");
    }

    @Test
    void aFullNodeGivesUpCopiesOnlyToAnother() {
        SiteWorld sites = new SiteWorld(1, 1).withTopic(4);
        sites.disk(2, 0, GIB).setBytesToRelease(2 * GIB);
        sites.tick();
        sites.world.now += World.REBUILD_AFTER_MS;
        sites.settle();
        assertThat(sites.copiesOn(2)).isEqualTo(4);
        sites.start(3, "b");
        sites.settle();
        assertThat(sites.copiesOn(3)).isEqualTo(2);
    }

    @Test
    void aRestoredPartitionIsCopiedOnceItIsOpen() {
        SiteWorld sites = new SiteWorld(1, 1).withTopic(1);
        restore(sites, RestorePartitionStep.RESTORE_STOP, 0);
        long term = restore(sites, RestorePartitionStep.RESTORE_ERASE, 0);
        sites.tick();
        assertThat(sites.partitions().get(0).touches(2)).isFalse();
        assertThat(refused(ErrorCode.INVALID_PLACEMENT, () -> sites.switchTo("b")))
                .hasMessageContaining("is being restored");
        restore(sites, RestorePartitionStep.RESTORE_OPEN, term);
        sites.settle();
        sites.assertAtRest("a", "b");
    }

    private static long restore(SiteWorld sites, RestorePartitionStep step, long term) {
        RestoreMetadataRequest.Builder request = RestoreMetadataRequest.newBuilder();
        request.getInPlaceBuilder()
                .setTopicUid(sites.partitions().get(0).id().topicUid())
                .setStep(step)
                .setTerm(term);
        return ((RestoreMetadataResponse) sites.world.ask(ApiKey.RESTORE_METADATA, request.build())).getTerm();
    }
}
