package io.raftmq.broker.gateway.remoting.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OffsetQueryRefusalTest {
    @Test
    void aGoClientGetsNoRefusalInTimeThatItWouldTakeForSuccess() {
        for (int code : new int[] {17, 36, 38, 215}) {
            Command go = new Command(code, false, "GO", 317, 0, 0, null, Map.of(), new byte[0]);
            Command java = Command.request(code, Map.of());
            assertThat(Refusals.notBefore(go, go.response(ResponseCode.SYSTEM_BUSY)))
                    .isGreaterThan(Duration.ofSeconds(3));
            assertThat(Refusals.notBefore(go, go.response(ResponseCode.SYSTEM_ERROR))
                            .isZero())
                    .as("this code is a right answer only for a group without members")
                    .isEqualTo(code == 38);
            assertThat(Refusals.notBefore(go, go.success())).isZero();
            assertThat(Refusals.notBefore(java, java.response(ResponseCode.SYSTEM_BUSY)))
                    .isZero();
        }
    }

    @Test
    void a4xClientGetsNoErrorInTimeThatItWouldTakeForNoOffset() {
        Command query = new Command(14, false, "JAVA", 409, 0, 0, null, Map.of(), new byte[0]);
        assertThat(Refusals.notBefore(query, query.response(ResponseCode.NO_PERMISSION)))
                .isGreaterThan(Duration.ofSeconds(5));
        assertThat(Refusals.notBefore(query, query.response(ResponseCode.QUERY_NOT_FOUND)))
                .isZero();
        assertThat(Refusals.notBefore(query, query.success())).isZero();
    }

    @Test
    void onlyATransientErrorOfAnOffsetQueryOutlastsTheClientsTimeout() {
        Command query = Command.request(14, Map.of());
        Command send = Command.request(10, Map.of());

        assertThat(Refusals.notBefore(query, Refusals.response(query, Refusals.memoryFull())))
                .isGreaterThan(Duration.ofSeconds(5));
        assertThat(Refusals.notBefore(query, query.response(ResponseCode.QUERY_NOT_FOUND)))
                .isZero();
        assertThat(Refusals.notBefore(send, Refusals.response(send, Refusals.memoryFull())))
                .isZero();
    }
}
