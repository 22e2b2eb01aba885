package io.raftmq.broker.system.site;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.SiteCluster;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.SiteRequest;
import io.raftmq.client.wire.proto.SiteResponse;
import io.raftmq.meta.model.Sites;
import io.raftmq.simulation.Simulation;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
final class SiteSwitchTest {
    @Test
    void aSwitchWhoseDestinationDiesEndsWithAdviceThatWorks(@TempDir Path dir) throws Exception {
        try (SiteCluster sites = new SiteCluster(dir, 1, 1)) {
            TestCluster cluster = sites.cluster();
            assumeTrue(Simulation.isActive());
            try (Orders orders = Orders.at(cluster.node(1))) {
                orders.create("orders", 3);
            }
            GroupId id =
                    apiOf(cluster.node(1)).image().topic("orders").orElseThrow().group(0);
            sites.awaitCopied();
            cluster.askUntilDecided(
                    ApiKey.SWITCH_SITE,
                    SiteRequest.newBuilder().setSite(SiteCluster.B).build());
            PeerAddress destination =
                    apiOf(cluster.node(1)).image().node(2).orElseThrow().peer();
            while (!cluster.node(1)
                    .view()
                    .store()
                    .group(id)
                    .orElseThrow()
                    .membership()
                    .voters()
                    .contains(destination)) {
                Thread.sleep(1);
            }
            sites.stopSite(SiteCluster.B);

            assertThat(Orders.command(cluster.node(1), 3, "site switch b --yes"))
                    .contains("raftmq site promote");
            assertThat(Orders.command(cluster.node(1), 3, "site switch a --yes"))
                    .contains("raftmq site promote");
            assertThat(Orders.command(cluster.node(1), 5, "doctor")).contains("raftmq site promote a");
            Orders.command(cluster.node(1), 0, "site promote a --confirm");
            try (Orders orders = Orders.at(cluster.node(1))) {
                orders.send("orders", 3, 4);
                assertThat(orders.pull("orders", 3)).hasSize(4);
            }
        }
    }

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
                            .allMatch(node -> apiOf(node).image().sites().equals(switched)));
            sites.awaitCopied();
            assertThat(cluster.partition(uid).getStandbyReplicasList()).containsExactly(1);

            sites.stopSite(SiteCluster.A);
            cluster.produce(uid, 2);
            assertThat(cluster.fetchAll(uid)).isEqualTo(TestCluster.bodies(3));
            cluster.produce(cluster.createTopic("later", 1), 0);
        }
    }
}
