package io.raftmq.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.ResponseMemory;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ConnectionHandlerTest {
    private boolean stranger = true;
    private final RequestHandler handler = new RequestHandler() {
        @Override
        public void handle(Call call) {
            throw new AssertionError("nothing is asked here");
        }

        @Override
        public boolean isStranger(Caller connection) {
            return stranger;
        }
    };

    private EmbeddedChannel connect() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        Connection connection = new Connection(
                channel,
                InetAddress.getLoopbackAddress(),
                new RequestMemory(1 << 20),
                new ResponseMemory(),
                16,
                1 << 20);
        channel.pipeline()
                .addLast(new ConnectionHandler(
                        handler,
                        connection,
                        new NetCounters(),
                        new ProcessPauses(System::nanoTime, CompletableFuture::new)));
        return channel;
    }

    private static void pass(EmbeddedChannel channel, long ms) {
        channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    /** However busy he is: a ping is answered to anybody, and an idle connection is one without any. */
    @Test
    void whoDoesNotLogInIsSentAway() {
        EmbeddedChannel channel = connect();
        pass(channel, ConnectionHandler.LOGIN_MS / 2);
        assertThat(channel.isOpen()).isTrue();
        pass(channel, ConnectionHandler.LOGIN_MS);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void whoHasLoggedInStays() {
        EmbeddedChannel channel = connect();
        stranger = false;
        pass(channel, 2 * ConnectionHandler.LOGIN_MS);
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void nothingWaitsForWhoHasLeft() {
        EmbeddedChannel channel = connect();
        channel.close();
        assertThat(channel.runScheduledPendingTasks()).isEqualTo(-1);
    }
}
