package io.raftmq.store.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.store.EventLoops;
import io.raftmq.store.FreePorts;
import io.raftmq.store.PeerAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerRequestsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** An unknown service goes to JRaft's own handler, as every such request does on an older release. */
    @Test
    void answersFailuresAndUnknownServicesShareOneLink() throws Exception {
        PeerAddress to = new PeerAddress("127.0.0.1", FreePorts.next(), 0);
        try (EventLoops loops = new EventLoops("peer-requests", 1);
                RaftTransport server = RaftTransport.open(TransportOptions.of("test", to.host(), to.port()), loops);
                RaftTransport client =
                        RaftTransport.open(TransportOptions.of("test", to.host(), FreePorts.next()), loops)) {
            CompletableFuture<ByteBuffer> later = new CompletableFuture<>();
            server.peerRequests().serve("echo", CompletableFuture::completedFuture);
            server.peerRequests().serve("later", request -> later);
            server.peerRequests()
                    .serve("broken", request -> CompletableFuture.failedFuture(new IOException("no disk")));
            PeerRequests requests = client.peerRequests();
            byte[] bytes = {0, -1, ' ', 7};
            CompletableFuture<ByteBuffer> inFlight = requests.ask(to, "later", new byte[0], TIMEOUT);

            assertThat(requests.ask(to, "echo", bytes, TIMEOUT).get()).isEqualTo(ByteBuffer.wrap(bytes));
            assertThatThrownBy(() -> requests.ask(to, "unknown", bytes, TIMEOUT).get())
                    .hasCauseInstanceOf(PeerRequests.UnsupportedException.class);
            assertThatThrownBy(() -> requests.ask(to, "broken", bytes, TIMEOUT).get())
                    .hasCauseExactlyInstanceOf(IOException.class)
                    .hasMessageContaining("no disk");

            later.complete(ByteBuffer.allocate(8 << 20));
            assertThat(inFlight.get().remaining()).isEqualTo(8 << 20);
        }
    }
}
