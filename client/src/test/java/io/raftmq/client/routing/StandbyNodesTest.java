package io.raftmq.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.FailureCode;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.proto.MetadataResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes 1 and 2 are active. The client lists the standby nodes 3 and 4 first. */
class StandbyNodesTest {
    private final Nodes nodes = new Nodes(List.of(node(3), node(4), node(1), node(2)));

    @Test
    void aClientLeavesTheStandbySiteAndReturnsOnlyWhenAllOtherNodesAreDown() {
        learn(1);
        for (int i = 0; i < 4; i++) {
            assertThat(nodes.any()).isIn(node(1), node(2));
            nodes.skip(nodes.any());
        }
        for (int i = 0; i < 4; i++) {
            nodes.askAnother(node(1));
            assertThat(nodes.any()).isEqualTo(node(2));
        }
        for (int id : List.of(1, 2)) {
            nodes.weighed(node(id), RequestException.local(FailureCode.CONNECTION_LOST, "down"));
            nodes.skip(node(id));
        }
        assertThat(nodes.any()).isEqualTo(node(3));
    }

    @Test
    void itStaysWithAStandbyNodeThatKnowsNoLeader() {
        learn(-1);
        assertThat(nodes.any()).isEqualTo(node(3));
    }

    private void learn(int leader) {
        MetadataResponse.Builder metadata = MetadataResponse.newBuilder().setMetaLeader(leader);
        for (int id = 1; id <= 4; id++) {
            metadata.addNodesBuilder()
                    .setId(id)
                    .setHost("127.0.0.1")
                    .setPort(id)
                    .setAlive(true)
                    .setStandby(id > 2);
        }
        nodes.learn(metadata.build());
    }

    private static Endpoint node(int id) {
        return new Endpoint("127.0.0.1", id);
    }
}
