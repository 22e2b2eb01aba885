package io.raftmq.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelConfig;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.broker.api.ResponseMemory;
import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ConnectionBackpressureTest {
    @Test
    void readingGoesOnIfAnotherLoopEndsARequestJustAsItStops() {
        AtomicReference<Runnable> otherLoop = new AtomicReference<>(() -> {});
        EmbeddedChannel channel = new EmbeddedChannel() {
            /** Called after the bounds were checked, and before reading stops. */
            @Override
            public ChannelConfig config() {
                otherLoop.getAndSet(() -> {}).run();
                return super.config();
            }
        };
        Connection connection = new Connection(
                channel, InetAddress.getLoopbackAddress(), new RequestMemory(0), new ResponseMemory(), 2, 1 << 20);
        connection.take(10);

        otherLoop.set(() -> connection.forget(10));
        connection.take(10);

        assertThat(connection.inFlight()).isOne();
        assertThat(connection.isRead()).isTrue();
    }
}
