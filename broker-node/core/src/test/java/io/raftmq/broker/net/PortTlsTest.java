package io.raftmq.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.fixture.TestAuthority;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.PingRequest;
import io.raftmq.client.wire.proto.PingResponse;
import io.raftmq.store.EventLoops;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who gets on with whom at the client port, with and without TLS. */
class PortTlsTest {
    private static final BrokerConfig.Net SETTINGS =
            new BrokerConfig.Net(64 << 10, 10, 10, Duration.ofMinutes(1), 16, 1 << 20, 4 << 20);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    static Path dir;

    @SuppressWarnings("NullAway.Init")
    private static TestAuthority cluster;

    @SuppressWarnings("NullAway.Init")
    private static TestAuthority elsewhere;

    private final EventLoops loops = new EventLoops("test", 1);
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @BeforeAll
    static void authorities() throws Exception {
        cluster = new TestAuthority(dir.resolve("cluster"));
        elsewhere = new TestAuthority(dir.resolve("elsewhere"));
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
        loops.close();
    }

    /** The steps by which a running cluster is taken to TLS: neighbours in this order get on in both directions. */
    @ParameterizedTest
    @CsvSource({"off, accept", "accept, off", "accept, prefer", "prefer, accept", "prefer, require", "require, prefer"})
    void neighbouringModesGetOn(String made, String taken) throws Exception {
        assertThat(ping(tls(made, cluster), listen(tls(taken, cluster)))).isNotNull();
    }

    @Test
    void aNodeOfAnotherAuthorityIsNotBelieved() throws Exception {
        assertThatThrownBy(() -> ping(tls("require", cluster), listen(tls("require", elsewhere))))
                .hasMessageContaining("not signed by a trusted CA");
    }

    @Test
    void whoComesWithoutIsToldThatItTakesTls() throws Exception {
        WireServer server = listen(tls("require", cluster));
        try (WireProbe probe = new WireProbe(server.port())) {
            WireProbe.Reply reply = probe.ask(ApiKey.PING, PingRequest.getDefaultInstance());
            assertThat(reply.code()).isEqualTo(ErrorCode.TLS_REQUIRED);
            assertThat(reply.failure().getMessage()).contains("only TLS connections");
            assertThat(probe.closedByPeer()).isTrue();
        }
    }

    /** A client of TLS would take a plain answer for a server without. */
    @Test
    void whoIsOneTooManyIsClosedWithoutAWord() throws Exception {
        WireServer server = listen(tls("accept", cluster));
        for (int i = 0; i < SETTINGS.maxConnections(); i++) {
            WireProbe probe = new WireProbe(server.port());
            opened.push(probe);
            probe.ask(ApiKey.PING, PingRequest.getDefaultInstance()).as(PingResponse.parser());
        }
        try (WireProbe oneMore = new WireProbe(server.port())) {
            assertThat(oneMore.closedByPeer()).isTrue();
        }
    }

    @Test
    void onlyTheRocketMqPortsTakeTls12() throws Exception {
        WireServer server = listen(tls("require", cluster));
        PortListener other = server.listen("127.0.0.1", 0, "other", (channel, connection, arrivals) -> {});
        other.accept();

        assertThat(takesTls12(other.port(), "_GCM_")).isTrue();
        assertThat(takesTls12(other.port(), "_CBC_")).isFalse();
        assertThat(takesTls12(server.port(), "_GCM_")).isFalse();
    }

    /** Whether a hello with these cipher suites gets a handshake record in return, and not an alert. */
    private static boolean takesTls12(int port, String suites) throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(new String[] {"TLSv1.2"});
        engine.setEnabledCipherSuites(Stream.of(engine.getEnabledCipherSuites())
                .filter(suite -> suite.contains(suites))
                .toArray(String[]::new));
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(hello.array(), 0, hello.position());
            return socket.getInputStream().read() == 22;
        }
    }

    private WireServer listen(PortTls tls) throws Exception {
        WireServer server = new WireServer(
                "127.0.0.1", 0, SETTINGS, tls, loops, call -> call.answer(PingResponse.getDefaultInstance()));
        opened.push(server);
        return server;
    }

    private PingResponse ping(PortTls tls, WireServer server) throws Exception {
        PeerLinks links = new PeerLinks(1, tls, loops);
        opened.push(links);
        return links.call(
                        "127.0.0.1",
                        server.port(),
                        ApiKey.PING,
                        PingRequest.getDefaultInstance(),
                        Duration.ofMinutes(1))
                .get();
    }

    private PortTls tls(String mode, TestAuthority authority) throws Exception {
        Path certificate = authority.issue("node");
        PortTls tls = PortTls.of(
                new BrokerConfig.ClientTls(mode, certificate, authority.key("node"), authority.file(), false));
        opened.push(tls);
        return tls;
    }
}
