package io.raftmq.broker.gateway.remoting.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.GatewayClient;
import org.junit.jupiter.api.Test;

class ClientClaimsTest {
    private static GatewayClient client(String user, long sinceMs) {
        return GatewayClient.newBuilder()
                .setId("id")
                .setUser(user)
                .setSinceMs(sinceMs)
                .build();
    }

    @Test
    void anIdThatTwoNodesGaveToDifferentUsersBelongsToTheFirst() {
        ClientClaims claims = new ClientClaims();
        assertThat(claims.update(1, "id", client("late", 20))).containsOnlyKeys(1);
        assertThat(claims.update(2, "id", client("early", 10))).containsOnlyKeys(2);
        assertThat(claims.update(3, "id", client("early", 30))).containsOnlyKeys(2, 3);
        claims.update(3, "id", null);
        assertThat(claims.update(2, "id", null)).containsOnlyKeys(1);
        assertThat(claims.update(1, "id", null)).isEmpty();
    }
}
