package io.raftmq.rocketmq.v5;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.StandardConstants;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Go's gRPC client sends its whole address list as the TLS server name. */
@Tag("realtime")
class ServerNameTest {
    private static final int HANDSHAKE_RECORD = 22;

    @Test
    void aNodeContinuesTheHandshakeForANameThatIsNoHostName() throws Exception {
        assumeTrue(Broker.isRaftMq(), "it needs the nodes' gRPC addresses");
        // A process, because the node's main method configures this for its JVM.
        try (Broker broker = Broker.startProcesses("server-name", 1)) {
            assertHandshakeContinues(List.of(broker.values("grpc").get(0), "127.0.0.1:1"));
        }
    }

    private static void assertHandshakeContinues(List<String> nodes) throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setServerNames(List.of(
                new SNIServerName(
                        StandardConstants.SNI_HOST_NAME, String.join(";", nodes).getBytes(US_ASCII)) {}));
        engine.setSSLParameters(parameters);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);

        URI address = URI.create("//" + nodes.get(0));
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            socket.getOutputStream().write(hello.array(), 0, hello.position());
            assertThat(socket.getInputStream().read()).isEqualTo(HANDSHAKE_RECORD);
        }
    }
}
