package io.raftmq.simulation;

import static io.raftmq.simulation.SchedulingTest.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Except for the faults, these also run without the agent, which shows that the kernel behaves alike. */
@Tag("cluster")
class SocketsTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final Host clientHost = new Host("client");
    private final Host serverHost = new Host("server");
    private ServerSocket listener;
    private Socket client;
    private Socket server;

    @BeforeEach
    void connect() throws Exception {
        listener = serverHost.call(() -> new ServerSocket(0, 1, LOOPBACK));
        client = clientHost.call(() -> new Socket(LOOPBACK, listener.getLocalPort()));
        server = listener.accept();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
        listener.close();
    }

    @Test
    void aWriterWaitsForItsReaderAndEveryByteArrives() throws Exception {
        byte[] bytes = new byte[32 << 20];
        new Random(1).nextBytes(bytes);
        FutureTask<Void> writer = start(() -> {
            client.getOutputStream().write(bytes);
            client.shutdownOutput();
            return null;
        });
        Thread.sleep(200);
        assertThat(writer).isNotDone();
        assertThat(Arrays.mismatch(server.getInputStream().readAllBytes(), bytes))
                .isEqualTo(-1);
    }

    @Test
    void aPortHasOneListenerAndRefusesConnectionsAfterItsClose() throws IOException {
        int port = listener.getLocalPort();
        assertThat(server.getRemoteSocketAddress()).isEqualTo(client.getLocalSocketAddress());
        assertThatThrownBy(() -> new ServerSocket(port, 1, LOOPBACK)).isInstanceOf(BindException.class);
        listener.close();
        assertThatThrownBy(() -> new Socket(LOOPBACK, port)).isInstanceOf(ConnectException.class);
    }

    @Test
    void aCloseEndsBlockedReadsOnBothSides() throws Exception {
        FutureTask<Integer> own = start(() -> client.getInputStream().read());
        FutureTask<Integer> other = start(() -> server.getInputStream().read());
        Thread.sleep(10);
        client.close();
        assertThatThrownBy(own::get).hasCauseInstanceOf(SocketException.class);
        assertThat(other.get()).isEqualTo(-1);
    }

    @Test
    void aCloseWithUnreadDataFailsTheWriter() throws IOException {
        FutureTask<Void> writer = start(() -> {
            client.getOutputStream().write(new byte[32 << 20]);
            return null;
        });
        assertThat(server.getInputStream().read()).isZero();
        server.close();
        assertThatThrownBy(writer::get).hasCauseInstanceOf(SocketException.class);
    }

    @Test
    void aSelectorReportsASocketForAsLongAsItIsReady() throws IOException {
        try (Selector selector = Selector.open();
                SocketChannel channel = SocketChannel.open(listener.getLocalSocketAddress());
                Socket writer = listener.accept()) {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            for (int round = 0; round < 2; round++) {
                writer.getOutputStream().write(new byte[2]);
                for (int unread = 2; unread > 0; unread--) {
                    assertThat(selector.select(key -> {}, 60_000)).isOne();
                    assertThat(channel.read(ByteBuffer.allocate(1))).isOne();
                }
                assertThat(selector.selectNow()).isZero();
            }
        }
    }

    @Test
    void aCutLinkHoldsBackDataAndTheClose() throws IOException {
        assumeTrue(Simulation.isActive());
        clientHost.cutOff(serverHost);
        client.getOutputStream().write(7);
        client.close();
        server.setSoTimeout(60_000);
        assertThatThrownBy(server.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
        serverHost.reconnect(clientHost);
        assertThat(server.getInputStream().readAllBytes()).containsExactly(7);
    }

    @Test
    void whatAHostWritesWithoutPowerIsLost() throws IOException {
        assumeTrue(Simulation.isActive());
        client.getOutputStream().write(7);
        clientHost.powerOff();
        client.getOutputStream().write(8);
        client.close();
        server.setSoTimeout(60_000);
        assertThatThrownBy(server.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
        clientHost.powerOn();
        assertThat(server.getInputStream().readAllBytes()).containsExactly(7);
    }
}
