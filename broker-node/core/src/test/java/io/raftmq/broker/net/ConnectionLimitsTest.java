package io.raftmq.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {
    @Test
    void ipv6ClientsAreCountedByNetworkAndNodesByAddress() throws Exception {
        ConnectionLimits limits = new ConnectionLimits(100, 1);
        InetAddress first = InetAddress.getByName("2001:db8::1");
        InetAddress neighbor = InetAddress.getByName("2001:db8::2");
        assertThat(limits.admit(first, any -> false).granted()).isTrue();
        assertThat(limits.admit(neighbor, any -> false).refusal()).contains("/64");
        assertThat(limits.admit(InetAddress.getByName("2001:db8:0:1::1"), any -> false)
                        .granted())
                .isTrue();
        assertThat(limits.admit(neighbor, any -> true).granted()).isTrue();
        assertThat(limits.admit(neighbor, any -> true).granted()).isFalse();
        limits.leave(first);
        limits.leave(neighbor);
        assertThat(limits.admit(neighbor, any -> false).granted()).isTrue();
    }
}
