package io.raftmq.broker.system.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.objectstore.DirectoryStore;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node of three cannot use the tier's store. */
@Tag("cluster")
final class StoreHandoverTest {
    @Test
    void itsPartitionsAreLedElsewhereUntilItCan(@TempDir Path dir) throws Exception {
        try (TierCluster tier = TierCluster.start(dir, 3, Map.of("retention.check", "1s"))) {
            TestCluster cluster = tier.cluster();
            long uid = tier.createTopic("orders", 1);
            cluster.produce(uid, 0);
            tier.awaitArchived("orders");
            cluster.awaitPreferredLeader(uid);
            int preferred = cluster.leaderOf(uid);
            TierStore store = cluster.node(preferred).view().tier();

            store.intercept(real -> new DirectoryStore(dir.resolve("unmounted")));
            assertThat(cluster.fetchAll(uid)).isEqualTo(TestCluster.bodies(1));
            Thread.sleep(5_000); // two rounds of the leader balance
            assertThat(cluster.leaderOf(uid)).isNotEqualTo(preferred);

            store.intercept(real -> real);
            cluster.awaitPreferredLeader(uid);
        }
    }
}
