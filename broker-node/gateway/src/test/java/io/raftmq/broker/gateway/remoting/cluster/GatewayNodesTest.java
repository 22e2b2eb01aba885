package io.raftmq.broker.gateway.remoting.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.GatewayStatus;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayNodesTest {
    @ParameterizedTest
    @CsvSource({"true,false,false", "false,false,true", "false,true,false"})
    void aNodeReturnsToTheRoutesOnceItHasStarted(boolean starting, boolean leaving, boolean named) {
        var away = new GatewayNodes.Gateway(2, "127.0.0.1", 1, 2, false, List.of());
        GatewayStatus status = GatewayStatus.newBuilder()
                .setDeclinesLeadership(starting)
                .setLeaving(leaving)
                .build();

        assertThat(GatewayNodes.takesClients(away, status)).isEqualTo(named);
    }
}
