package io.raftmq.meta.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterClusterRequest;
import io.raftmq.client.wire.proto.ListenerInfo;
import io.raftmq.client.wire.proto.NodeHeartbeatRequest;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.NodeEndpoints;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class NodeEndpointsTest {
    private static final ListenerInfo OUTSIDE =
            ListenerInfo.newBuilder().setName("outside").setHost("h").setPort(1).build();

    private final World world = new World(3);

    private void register(int id, Consumer<NodeInfo.Builder> change) {
        RegisterNodeRequest.Builder request = World.registration(id, World.directory(id, 0), "").toBuilder();
        change.accept(request.getNodeBuilder());
        world.ask(ApiKey.REGISTER_NODE, request.build());
    }

    @Test
    void listenersAreStoredOnlyFromLevelThreeOn() {
        world.form(2);
        register(1, node -> node.setMaxFeatureLevel(3).addListeners(OUTSIDE));
        register(2, node -> node.setMaxFeatureLevel(2));
        NodeHeartbeatRequest beat = NodeHeartbeatRequest.newBuilder()
                .setNodeId(1)
                .setEpoch(1)
                .setRaft("10.0.0.1:9001")
                .addListeners(OUTSIDE)
                .build();
        world.ask(ApiKey.NODE_HEARTBEAT, beat);
        assertThat(world.image.node(1).orElseThrow().endpoints()).isEqualTo(NodeEndpoints.NONE);
        assertThatThrownBy(() -> register(3, node -> node.setMaxFeatureLevel(3).setHost("[::1]")))
                .hasMessageContaining("needs feature level 3");

        register(2, node -> node.setMaxFeatureLevel(3));
        world.ask(
                ApiKey.ALTER_CLUSTER,
                AlterClusterRequest.newBuilder().setFeatureLevel(3).build());
        world.ask(ApiKey.NODE_HEARTBEAT, beat);
        assertThat(world.image.node(1).orElseThrow().endpoints())
                .isEqualTo(new NodeEndpoints(Endpoint.UNKNOWN, Map.of("outside", new Endpoint("h", 1))));
        int entries = world.log.size();
        world.ask(ApiKey.NODE_HEARTBEAT, beat);
        assertThat(world.log).hasSize(entries);
    }
}
