package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterClusterRequest;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.DeleteTopicRequest;
import io.raftmq.client.wire.proto.DrainNodeRequest;
import io.raftmq.client.wire.proto.MovePartitionRequest;
import io.raftmq.client.wire.proto.NodeHeartbeatRequest;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.record.FeatureLevel;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** No decision gives a node more replicas than it has declared. */
class ReplicaCapacityTest {
    private final World world = new World(FeatureLevel.INTEGRITY);

    @Test
    void creationIsRefusedBeyondTheLimitAndPassesAfterADeletion() {
        nodes(10, 10, 10);
        world.create("first", 8, 3);
        assertThat(refusal(() -> world.create("second", 3, 3)))
                .matches(
                        "topic second cannot be created with 3 partitions: node \\d would exceed its limit of 10 replicas"
                                + " \\(it has 8\\); .*larger heap.*node.max-replicas");
        assertThat(world.image.topic("second")).isEmpty();
        world.create("fits", 2, 3);
        world.ask(
                ApiKey.DELETE_TOPIC,
                DeleteTopicRequest.newBuilder().setName("first").build());
        world.create("second", 8, 3);
        assertThat(held(1)).isEqualTo(10);
    }

    @Test
    void growthIsRefusedBeyondTheLimit() {
        nodes(4);
        world.create("t", 3, 1);
        assertThat(refusal(() -> grow(5))).contains("topic t cannot grow to 5 partitions", "node 1", "limit of 4");
        grow(4);
        assertThat(held(1)).isEqualTo(4);
    }

    @Test
    void aFullNodeIsPassedOverAndOneThatDeclaresNothingIsUnlimited() {
        nodes(2, 0, 0);
        world.create("t", 100, 2);
        assertThat(List.of(held(1), held(2), held(3))).containsExactly(2L, 99L, 99L);
    }

    @Test
    void aDeadNodeDoesNotStandInForAFullOne() {
        nodes(1, 0);
        world.kill(2);
        heartbeat(1, 1);
        assertThat(refusal(() -> world.create("t", 2, 1))).contains("node 1");
    }

    @Test
    void aMovingPartitionCountsOnBothNodes() {
        nodes(3);
        world.create("t", 3, 1);
        register(2, 1);
        move(0, 2);
        move(0, 2); // asked again
        assertThat(refusal(() -> move(1, 2)))
                .contains("partition 1 of topic t cannot be moved", "node 2", "limit of 1");
        assertThat(refusal(() -> world.create("more", 1, 1))).contains("topic more");
        move(0, 1); // back to where it is
    }

    @Test
    void aDrainIsRefusedUnlessEverythingFitsElsewhere() {
        nodes(0);
        world.create("t", 5, 1);
        register(2, 4);
        assertThat(refusal(this::drain)).contains("node 1 cannot be drained", "of topic t", "node 2", "limit of 4");
        register(3, 1);
        drain();
        world.tick();
        assertThat(List.of(held(2), held(3))).containsExactly(4L, 1L);
    }

    @Test
    void aDrainUnderWayStopsAtTheLimitAndGoesOnWhenItIsRaised() {
        nodes(0);
        world.create("t", 5, 1);
        register(2, 2);
        world.drain(1);
        world.tick();
        world.tick();
        assertThat(held(2)).isEqualTo(2);
        register(2, 5);
        world.tick();
        assertThat(world.image.partitions().values()).allMatch(Partition::moving);
    }

    @Test
    void aNewLeaderKnowsTheRecordedLimits() {
        nodes(2);
        heartbeat(1, 2);
        world.newLeader();
        assertThat(node(1).maxReplicas()).isEqualTo(2);
        assertThat(refusal(() -> world.create("t", 3, 1))).contains("limit of 2");
        int entries = world.log.size();
        heartbeat(1, 2);
        assertThat(world.log).as("recorded once").hasSize(entries);
    }

    @Test
    void belowLevelThreeTheLimitCountsAndIsNotRecorded() {
        world.form(1);
        register(1, 2, FeatureLevel.USERS);
        register(1, 2, FeatureLevel.INTEGRITY);
        world.newLeader();
        heartbeat(1, 2);
        assertThat(node(1).maxReplicas()).isZero();
        assertThat(refusal(() -> world.create("t", 3, 1))).contains("limit of 2");

        world.ask(
                ApiKey.ALTER_CLUSTER,
                AlterClusterRequest.newBuilder()
                        .setFeatureLevel(FeatureLevel.INTEGRITY)
                        .build());
        heartbeat(1, 2);
        assertThat(node(1).maxReplicas()).isEqualTo(2);
    }

    private void nodes(int... limits) {
        world.form(limits.length);
        for (int i = 0; i < limits.length; i++) {
            register(i + 1, limits[i]);
        }
    }

    private void register(int id, int limit) {
        register(id, limit, FeatureLevel.INTEGRITY);
    }

    private void register(int id, int limit, int level) {
        RegisterNodeRequest.Builder request = World.registration(id, World.directory(id, 0), "").toBuilder();
        request.getNodeBuilder().setMaxReplicas(limit).setMaxFeatureLevel(level);
        world.ask(ApiKey.REGISTER_NODE, request.build());
    }

    private void heartbeat(int id, int limit) {
        world.ask(
                ApiKey.NODE_HEARTBEAT,
                NodeHeartbeatRequest.newBuilder()
                        .setNodeId(id)
                        .setEpoch(node(id).epoch())
                        .setMaxReplicas(limit)
                        .build());
    }

    private void grow(int partitions) {
        world.ask(
                ApiKey.ALTER_TOPIC,
                AlterTopicRequest.newBuilder()
                        .setName("t")
                        .setPartitions(partitions)
                        .build());
    }

    private void move(int partition, int to) {
        world.ask(
                ApiKey.MOVE_PARTITION,
                MovePartitionRequest.newBuilder()
                        .setTopic("t")
                        .setPartition(partition)
                        .addReplicas(to)
                        .build());
    }

    private void drain() {
        world.ask(ApiKey.DRAIN_NODE, DrainNodeRequest.newBuilder().setNodeId(1).build());
    }

    private Node node(int id) {
        return world.image.node(id).orElseThrow();
    }

    private long held(int node) {
        return world.image.partitions().values().stream()
                .filter(partition -> partition.touches(node))
                .count();
    }

    private static String refusal(ThrowingCallable request) {
        return String.valueOf(refused(ErrorCode.INVALID_PLACEMENT, request).getMessage());
    }
}
