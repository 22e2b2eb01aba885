package io.raftmq.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.Frame;
import io.raftmq.client.wire.proto.HandshakeResponse;
import io.raftmq.client.wire.proto.PingRequest;
import io.raftmq.client.wire.proto.PingResponse;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A large answer over a slow line takes longer than a broker may be silent. */
@Timeout(60)
@Tag("cluster")
class SlowAnswerTest {
    private static final Duration SILENCE = Duration.ofSeconds(2);
    private static final int PIECES = 30;
    private static final int PIECE_EVERY_MS = 100;

    @Test
    void whoIsStillAnsweringIsNotSilent() throws Exception {
        try (ServerSocket broker = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                ClientThreads threads = new ClientThreads("test", 1)) {
            ClientOptions options = ClientOptions.builder("127.0.0.1:" + broker.getLocalPort())
                    .silenceTimeout(SILENCE)
                    .build();
            try (Connections connections = new Connections(options, threads)) {
                CompletableFuture<Reply<PingResponse>> answer = connections.send(
                        new Endpoint("127.0.0.1", broker.getLocalPort()),
                        ApiKey.PING,
                        PingRequest.getDefaultInstance());
                try (Socket socket = broker.accept()) {
                    DataInputStream in = new DataInputStream(socket.getInputStream());
                    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                    answer(
                            out,
                            readRequest(in),
                            HandshakeResponse.newBuilder()
                                    .setClusterId("slow")
                                    .build()
                                    .toByteArray(),
                            0);
                    int asked = readRequest(in);
                    answer(out, asked, new byte[0], PIECES);
                    for (int i = 0; i < PIECES; i++) {
                        Thread.sleep(PIECE_EVERY_MS); // the slow line
                        out.write(0);
                    }
                    assertThat(answer.get().payload().remaining()).isEqualTo(PIECES);
                }
            }
        }
    }

    /** Answers its correlation id. */
    private static int readRequest(DataInputStream in) throws IOException {
        byte[] frame = in.readNBytes(in.readInt());
        return ByteBuffer.wrap(frame).getInt(4);
    }

    private static void answer(DataOutputStream out, int correlation, byte[] header, int payload) throws IOException {
        out.writeInt(Frame.PREAMBLE - 4 + header.length + payload);
        out.writeByte(Frame.VERSION);
        out.writeByte(Frame.RESPONSE);
        out.writeShort(0);
        out.writeInt(correlation);
        out.writeInt(header.length);
        out.write(header);
    }
}
