package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.SiteRequest;
import io.raftmq.client.wire.proto.SiteResponse;
import io.raftmq.meta.model.Sites;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
final class SiteSwitchTest {
    @Test
    void theOtherSiteTakesOverAndServesAlone(@TempDir Path dir) throws Exception {
        try (SiteCluster sites = new SiteCluster(dir, 1, 1)) {
            TestCluster cluster = sites.cluster();
            long uid = cluster.createTopic("orders", 1);
            cluster.produce(uid, 0);
            sites.awaitCopied();
            assertThat(cluster.partition(uid).getStandbyReplicasList()).containsExactly(2);

            cluster.askUntilDecided(
                            ApiKey.SWITCH_SITE,
                            SiteRequest.newBuilder().setSite(SiteCluster.B).build())
                    .as(SiteResponse.parser());
            cluster.produce(uid, 1);
            Sites switched = new Sites(SiteCluster.B, SiteCluster.A, false);
            Nodes.await(
                    "the switch has ended",
                    () -> sites.nodes().stream()
                            .allMatch(node -> node.api().image().sites().equals(switched)));
            sites.awaitCopied();
            assertThat(cluster.partition(uid).getStandbyReplicasList()).containsExactly(1);

            sites.stopSite(SiteCluster.A);
            cluster.produce(uid, 2);
            assertThat(cluster.fetchAll(uid)).isEqualTo(TestCluster.bodies(3));
            cluster.produce(cluster.createTopic("later", 1), 0);
        }
    }
}
