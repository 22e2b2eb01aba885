package io.raftmq.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.net.Endpoint;
import io.raftmq.client.wire.proto.MetadataResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The cluster is one node with the default ports: 9711 for clients, 9712 for Raft and 9713 for HTTP. */
class BootstrapNodesTest {
    @Test
    void theRaftAndHttpPortsOfANodeAreNotAskedOnceTheyAreKnown() {
        Nodes nodes = new Nodes(List.of(port(9711), port(9712), port(9713), port(9714)));
        learnFrom(nodes, port(9711));
        assertThat(askedInTurn(nodes)).containsExactlyInAnyOrder(port(9711), port(9714));
    }

    @Test
    void aTunnelThatHasAnsweredStaysInUseWhateverItsPort() {
        Nodes nodes = new Nodes(List.of(port(9712)));
        learnFrom(nodes, port(9712));
        assertThat(nodes.any()).isEqualTo(port(9712));
        assertThat(askedInTurn(nodes)).containsExactlyInAnyOrder(port(9711), port(9712));
    }

    private static void learnFrom(Nodes nodes, Endpoint asked) {
        MetadataResponse.Builder metadata = MetadataResponse.newBuilder().setMetaLeader(1);
        metadata.addNodesBuilder()
                .setId(1)
                .setHost("127.0.0.1")
                .setPort(9711)
                .setRaft("127.0.0.1:9712")
                .setHttp("127.0.0.1:9713")
                .setAlive(true);
        nodes.served(asked);
        nodes.learn(metadata.build());
    }

    private static Set<Endpoint> askedInTurn(Nodes nodes) {
        Set<Endpoint> asked = new HashSet<>();
        while (asked.add(nodes.any())) {
            nodes.skip(nodes.any());
        }
        return asked;
    }

    private static Endpoint port(int port) {
        return new Endpoint("127.0.0.1", port);
    }
}
