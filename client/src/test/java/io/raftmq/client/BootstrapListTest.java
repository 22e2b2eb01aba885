package io.raftmq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class BootstrapListTest {
    @Test
    void semicolonsSeparateAndThePortHasADefault() {
        assertThat(ClientOptions.builder("127.0.0.1:1;127.0.0.2 , mq-3;[::1];")
                        .build()
                        .bootstrap())
                .containsExactly("127.0.0.1:1", "127.0.0.2:9711", "mq-3:9711", "[::1]:9711");
    }

    @Test
    void aPortAloneIsRefused() {
        assertThatThrownBy(() -> ClientOptions.builder("9711").build()).hasMessageContaining("host:port");
    }

    @Test
    void anIpv6AddressWithoutBracketsOrPortIsRefused() {
        assertThatThrownBy(() -> ClientOptions.builder("::1").build()).hasMessageContaining("[::1]:9711");
    }
}
