package io.raftmq.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectFailuresTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Connection refused",
                "Connection refused: /127.0.0.1:9711",
                "Connection refused: localhost/[0:0:0:0:0:0:0:1]:9711",
                "finishConnect(..) failed: Connection refused: /127.0.0.1:9711",
                "finishConnect(..) failed with error(-111): Connection refused: /127.0.0.1:9711"
            })
    void leavesOutWhatNettyAdds(String message) {
        assertThat(ConnectFailures.reason(new ConnectException(message))).isEqualTo("connection refused");
    }

    @Test
    void namesLookupsAndTimeouts() {
        assertThat(ConnectFailures.reason(new UnknownHostException("mq1"))).isEqualTo("unknown host");
        assertThat(ConnectFailures.reason(new ConnectTimeoutException())).isEqualTo("no response");
    }
}
