package io.raftmq.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import org.junit.jupiter.api.Test;

class DescriptorReserveTest {
    @Test
    void aConnectionWithAReservedDescriptorIsClosedAtOnce() {
        assumeTrue(Epoll.isAvailable(), "needs epoll");
        EpollSocketChannel connection = new EpollSocketChannel();
        int number = connection.fd().intValue();

        assertThat(new EmbeddedChannel(new DescriptorReserve(number + 1L)).writeInbound(connection))
                .isTrue();
        assertThat(connection.isOpen()).isTrue();
        assertThat(new EmbeddedChannel(new DescriptorReserve(number)).writeInbound(connection))
                .isFalse();
        assertThat(connection.isOpen()).isFalse();
    }
}
