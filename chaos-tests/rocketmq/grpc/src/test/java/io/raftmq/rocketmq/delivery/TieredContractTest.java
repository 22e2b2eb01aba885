package io.raftmq.rocketmq.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.chaos.tier.TestStore;
import io.raftmq.chaos.tier.TierProbe;
import io.raftmq.client.Admin;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.grpc.Fixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The delivery rules on tiered topics. Groups are paused until a burst has left the local log, so it comes from the archive. */
class TieredContractTest extends DeliveryContract {
    private static final ClosingConsumers CLOSING = new ClosingConsumers();
    private static final ObjectMapper JSON = new ObjectMapper();

    private static TieredSite tiered;

    private final Admin admin = tiered.probe().admin();

    TieredContractTest() {
        super(tiered.site(), CLOSING);
    }

    @BeforeAll
    static void connect(@TempDir Path dir) throws Exception {
        tiered = TieredSite.start(
                TestStore.directory(dir),
                settings -> Broker.start("tiered-contract", 3, settings),
                Broker.SEVERAL_LOOPS,
                "retention.check=200ms");
    }

    @Override
    String createTopic(String name) throws Exception {
        return admin.alterTopic(super.createTopic(name), Site.QUEUES, TierProbe.ARCHIVE_AT_ONCE)
                .name();
    }

    @Override
    List<String> send(String to, String... tags) throws Exception {
        startedGroups.forEach(admin::pauseGroup);
        awaitMetadataSpread();
        List<String> bodies = super.send(to, tags);
        tiered.probe().awaitArchived(to);
        assertThat(processed).as("deliveries from the local log").doesNotContainAnyElementsOf(bodies);
        startedGroups.forEach(admin::resumeGroup);
        return bodies;
    }

    /** A pause takes effect on each node when it applies the metadata change. */
    private static void awaitMetadataSpread() throws Exception {
        Map<String, Long> indexes = new TreeMap<>();
        for (String node : tiered.probe().nodes()) {
            indexes.put(node, metadataIndex(node));
        }
        long newest = Collections.max(indexes.values());
        for (String node : indexes.keySet()) {
            Fixture.await(
                    "metadata index " + newest + " on " + node,
                    () -> indexes.get(node) == newest || metadataIndex(node) >= newest);
        }
    }

    private static long metadataIndex(String node) throws IOException {
        return JSON.readTree(TierProbe.get(node, "/status"))
                .requiredAt("/metadata/index")
                .asLong();
    }

    @AfterAll
    static void disconnect() throws Exception {
        try (TieredSite servers = tiered) {
            CLOSING.await();
            assertThat(servers.probe().total(TierProbe.READ_BYTES)).isPositive();
        }
    }
}
