package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.DeleteTopicRequest;
import io.raftmq.client.wire.proto.NodeHeartbeatRequest;
import io.raftmq.client.wire.proto.PlanRebalanceRequest;
import io.raftmq.client.wire.proto.PlanRebalanceResponse;
import io.raftmq.client.wire.proto.RebalanceMove;
import io.raftmq.client.wire.proto.RebalanceNode;
import io.raftmq.client.wire.proto.RebalanceRequest;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.record.FeatureLevel;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MoveQueueTest {
    private World world;
    private long version;

    private void cluster(int level, String... racks) {
        world = new World(FeatureLevel.SUPPORTED);
        world.form(racks.length);
        for (int id = 1; id <= racks.length; id++) {
            join(id, racks[id - 1], level, 0);
        }
    }

    private void join(int id, String rack, int level, int limit) {
        var request = World.registration(id, World.directory(id, 0), rack).toBuilder();
        request.getNodeBuilder().setMaxFeatureLevel(level).setMaxReplicas(limit);
        world.ask(ApiKey.REGISTER_NODE, request.build());
        heartbeat(id, limit);
    }

    private void heartbeat(int id, int limit) {
        world.ask(
                ApiKey.NODE_HEARTBEAT,
                NodeHeartbeatRequest.newBuilder()
                        .setNodeId(id)
                        .setMaxReplicas(limit)
                        .setEpoch(world.image.node(id).orElseThrow().epoch())
                        .build());
    }

    private void create(String topic, int partitions, int replicas) {
        world.create(topic, partitions, replicas);
        IntStream.range(0, partitions).forEach(number -> arrive(world.partition(topic, number)));
    }

    private void arrive(Partition partition) {
        world.report(
                partition.goal().get(0).node(),
                partition.id(),
                1,
                ++version,
                List.copyOf(partition.goalVoters()),
                List.of());
    }

    private List<Partition> moving() {
        return world.image.partitions().values().stream()
                .filter(Partition::moving)
                .toList();
    }

    private void finish(int maxConcurrent) {
        for (int round = 0; round < 1_000 && !world.image.queuedMoves().isEmpty(); round++) {
            world.tick();
            assertThat(moving()).hasSizeLessThanOrEqualTo(maxConcurrent);
            moving().forEach(this::arrive);
        }
        assertThat(world.image.queuedMoves()).isEmpty();
    }

    private PlanRebalanceResponse plan() {
        return (PlanRebalanceResponse) world.ask(ApiKey.PLAN_REBALANCE, PlanRebalanceRequest.getDefaultInstance());
    }

    private void start(List<RebalanceMove> moves, int maxConcurrent) {
        world.ask(
                ApiKey.REBALANCE,
                RebalanceRequest.newBuilder()
                        .addAllMoves(moves)
                        .setMaxConcurrent(maxConcurrent)
                        .build());
    }

    private void resize(String topic, int factor) {
        world.ask(
                ApiKey.ALTER_TOPIC,
                AlterTopicRequest.newBuilder()
                        .setName(topic)
                        .setChange(TopicSettingsChange.newBuilder().setReplicationFactor(factor))
                        .build());
    }

    private List<Integer> nodes(Partition partition) {
        return partition.goal().stream().map(Replica::node).toList();
    }

    private long racks(Partition partition) {
        return nodes(partition).stream()
                .map(id -> world.image.node(id).orElseThrow().rack())
                .distinct()
                .count();
    }

    @Test
    void aNewNodeGetsItsShareWithTheFewestCopies() {
        cluster(3, "", "", "");
        create("a", 24, 3);
        create("b", 24, 3);
        join(4, "", 3, 0);
        PlanRebalanceResponse plan = plan();
        assertThat(plan.getMovesList())
                .filteredOn(move -> move.getToList().contains(4))
                .hasSize(36);
        assertThat(plan.getMovesList())
                .filteredOn(
                        move -> move.getTopic().equals("a") && move.getToList().contains(4))
                .hasSize(18);
        start(plan.getMovesList(), 3);
        assertThat(ImageStore.load(world.state, FeatureLevel.SUPPORTED)).isEqualTo(world.image);
        finish(3);
        assertThat(plan().getMovesList()).isEmpty();
        assertThat(plan().getNodesList()).extracting(RebalanceNode::getReplicas).containsOnly(36);
        assertThat(plan().getNodesList()).extracting(RebalanceNode::getLeaders).containsOnly(12);
    }

    @Test
    void racksComeBeforeCountsAndLimitsHold() {
        cluster(3, "x", "x", "y");
        create("a", 12, 3);
        join(4, "z", 3, 0);
        join(5, "y", 3, 2);
        start(plan().getMovesList(), 4);
        finish(4);
        assertThat(world.image.partitions().values()).allMatch(partition -> racks(partition) == 3);
        assertThat(plan().getNodesList()).extracting(RebalanceNode::getReplicas).containsExactly(6, 6, 10, 12, 2);
    }

    @Test
    void randomClustersEndAsPlannedAndStayThere() {
        for (int seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            cluster(3, "", "", "");
            for (int topic = 0; topic < 4; topic++) {
                create("t" + topic, 1 + random.nextInt(10), 1 + random.nextInt(3));
            }
            IntStream.rangeClosed(4, 4 + random.nextInt(4)).forEach(id -> join(id, "", 3, 0));
            PlanRebalanceResponse plan = plan();
            start(plan.getMovesList(), 5);
            finish(5);
            List<Integer> counts = plan().getNodesList().stream()
                    .map(RebalanceNode::getReplicas)
                    .toList();
            assertThat(counts)
                    .as("seed " + seed)
                    .isEqualTo(plan.getNodesList().stream()
                            .map(RebalanceNode::getReplicasAfter)
                            .toList());
            assertThat(Collections.max(counts) - Collections.min(counts)).isLessThanOrEqualTo(1);
            assertThat(plan().getMovesList()).isEmpty();
        }
    }

    @Test
    void movesWaitForADeadTargetAndAreDroppedForADrainingOne() {
        cluster(3, "", "", "");
        create("a", 4, 3);
        join(4, "", 3, 0);
        List<RebalanceMove> moves = plan().getMovesList();
        world.kill(4);
        start(moves, 4);
        world.tick();
        assertThat(moving()).isEmpty();
        assertThat(plan().getQueued()).isEqualTo(3);
        start(List.of(), 1);
        assertThat(plan().getQueued()).isZero();
        start(moves, 4);
        world.drain(4);
        finish(0);
    }

    @Test
    void theFactorRisesAndFallsAcrossRacks() {
        cluster(3, "x", "x", "y", "y", "z", "z");
        create("a", 40, 1);
        resize("a", 5);
        finish(16);
        assertThat(world.image.partitions().values())
                .allMatch(partition -> nodes(partition).size() == 5 && racks(partition) == 3);
        resize("a", 3);
        world.tick();
        assertThat(moving()).hasSize(16).allMatch(partition -> nodes(partition).contains(partition.leader()));
        finish(16);
        assertThat(world.image.partitions().values())
                .allMatch(partition -> nodes(partition).size() == 3 && racks(partition) == 3);
    }

    @Test
    void loweringKeepsOnlyHealthyReplicas() {
        cluster(3, "", "", "", "", "");
        create("a", 1, 5);
        Partition before = world.partition("a", 0);
        List<Integer> nodes = nodes(before);
        world.kill(nodes.get(1));
        world.heartbeat(nodes.get(2), before.id());
        resize("a", 4);
        world.tick();
        assertThat(moving()).isEmpty();
        resize("a", 3);
        finish(1);
        assertThat(nodes(world.partition("a", 0))).containsExactlyInAnyOrder(nodes.get(0), nodes.get(3), nodes.get(4));
    }

    @Test
    void aDeletedTopicLeavesTheQueue() {
        cluster(3, "", "", "");
        create("a", 2, 1);
        resize("a", 3);
        world.ask(
                ApiKey.DELETE_TOPIC,
                DeleteTopicRequest.newBuilder().setName("a").build());
        assertThat(ImageStore.load(world.state, FeatureLevel.SUPPORTED).queuedMoves())
                .isEmpty();
    }

    @Test
    void whatCannotBeDoneIsRefused() {
        cluster(3, "", "", "");
        create("a", 1, 1);
        refused(ErrorCode.INVALID_PLACEMENT, () -> resize("a", 4));
        refused(ErrorCode.INVALID_ARGUMENT, () -> resize("a", 0));
        refused(ErrorCode.INVALID_ARGUMENT, () -> start(List.of(), 0));
        RebalanceMove shrinking = RebalanceMove.newBuilder()
                .setTopicUid(1)
                .addFrom(1)
                .addFrom(2)
                .addTo(1)
                .build();
        refused(ErrorCode.INVALID_ARGUMENT, () -> start(List.of(shrinking), 1));
        cluster(2, "", "", "");
        create("a", 1, 1);
        refused(ErrorCode.FEATURE_LEVEL, () -> resize("a", 3));
        refused(ErrorCode.FEATURE_LEVEL, () -> start(List.of(), 1));
    }
}
