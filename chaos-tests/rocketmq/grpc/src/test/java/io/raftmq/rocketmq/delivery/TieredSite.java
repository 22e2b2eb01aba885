package io.raftmq.rocketmq.delivery;

import io.raftmq.chaos.tier.TestStore;
import io.raftmq.chaos.tier.TierProbe;
import io.raftmq.rocketmq.Broker;
import java.io.IOException;
import java.util.function.Function;
import java.util.stream.Stream;

/** A cluster that has an object store, and its clients. */
record TieredSite(Broker cluster, Site site, TierProbe probe) implements AutoCloseable {
    /** @param nodes starts the cluster with the given settings */
    static TieredSite start(TestStore store, Function<String[], Broker> nodes, String... settings) throws Exception {
        try {
            Broker cluster = nodes.apply(Stream.concat(store.settings().stream(), Stream.of(settings))
                    .toArray(String[]::new));
            Site site = new Site(cluster);
            return new TieredSite(
                    cluster, site, new TierProbe(site.nativeClient().admin(), site.httpAddresses(), store));
        } catch (Exception | AssertionError e) {
            store.close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        try (TestStore store = probe.store();
                cluster) {
            site.close();
        }
    }
}
