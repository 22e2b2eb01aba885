package io.raftmq.client.consumer;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Connections;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.routing.Routes;

/** What a client lends its consumers, for tests of a consumer's parts. */
final class Calls implements AutoCloseable {
    final ClientOptions options;
    final ClientThreads threads = new ClientThreads("test", 1);
    final Routes routes;
    final LeaderCalls leaders;
    final OffsetCalls offsets;
    private final Connections connections;

    Calls(FakeCluster cluster) {
        options = ClientOptions.builder(cluster.bootstrap()).build();
        connections = new Connections(options, threads);
        routes = new Routes(connections, options);
        leaders = new LeaderCalls(routes, connections, threads, options.requestTimeout());
        offsets = new OffsetCalls(leaders, options.requestTimeout());
    }

    @Override
    public void close() {
        connections.close();
        threads.close();
    }
}
