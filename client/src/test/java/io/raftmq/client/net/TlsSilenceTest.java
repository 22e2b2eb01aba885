package io.raftmq.client.net;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.TlsOptions;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.PingRequest;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whoever is silent before TLS came about; a stopped process's system still takes connections. */
@Tag("cluster")
class TlsSilenceTest {
    @Test
    void othersAreAskedLongBeforeTheConnectionIsGivenUp() throws Exception {
        Duration longerThanTheTest = Duration.ofMinutes(5);
        try (ServerSocket stopped = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                ClientThreads threads = new ClientThreads("test", 1)) {
            Endpoint endpoint = new Endpoint("127.0.0.1", stopped.getLocalPort());
            ClientOptions options = ClientOptions.builder("127.0.0.1:" + stopped.getLocalPort())
                    .tls(TlsOptions.trustingTheSystem())
                    .connectTimeout(longerThanTheTest)
                    .silenceTimeout(longerThanTheTest)
                    .build();
            CompletableFuture<Endpoint> silent = new CompletableFuture<>();
            try (Connections connections = new Connections(options, threads)) {
                connections.whenSilent((broker, since) -> silent.complete(broker));
                var unused = connections.send(endpoint, ApiKey.PING, PingRequest.getDefaultInstance());
                silent.get(60, TimeUnit.SECONDS);
            }
        }
    }
}
