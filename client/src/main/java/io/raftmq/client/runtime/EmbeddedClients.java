package io.raftmq.client.runtime;

import io.netty.channel.EventLoop;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Transport;

/** Clients that run inside a broker: they have a {@link Transport} instead of sockets, and share one set of threads. */
public final class EmbeddedClients implements AutoCloseable {
    /** Bounds a page of dead letters, whose bodies are on the broker's heap. */
    static final long MAX_LISTED_BYTES = 8 << 20;

    private final ClientThreads threads = new ClientThreads("in-process", 1);

    /** Starts no thread. A client whose producers and consumers are closed holds nothing, and need not be closed itself. */
    public RaftMqClient open(ClientOptions options, Transport transport) {
        return new NettyClient(options, threads, transport);
    }

    /** The loop on which a transport must complete its futures. */
    public EventLoop loop() {
        return threads.eventLoop();
    }

    @Override
    public void close() {
        threads.close();
    }
}
