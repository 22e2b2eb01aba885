package io.raftmq.broker.system.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SiteCluster;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class StandbyReplicationTest {
    @Test
    void theActiveSiteRestartsAndServesWithoutItsStandbyWhichCatchesUpLater(@TempDir Path dir) throws Exception {
        try (SiteCluster sites = new SiteCluster(dir, 1, 1)) {
            TestCluster cluster = sites.cluster();
            long uid = cluster.createTopic("orders", 1);
            cluster.produce(uid, 0);
            sites.awaitCopied();
            PeerAddress standby = replica(cluster, 2, uid).self();

            sites.stopSite(SiteCluster.B);
            sites.stopSite(SiteCluster.A);
            sites.startSite(SiteCluster.A);
            assertThat(cluster.produce(uid, 1)).isEqualTo(1);
            long later = cluster.createTopic("later", 1);
            assertThat(cluster.produce(later, 0)).isZero();
            assertThat(replica(cluster, 1, uid).copyLag(standby)).isEmpty();

            sites.startSite(SiteCluster.B);
            sites.awaitCopied();
            for (long topic : new long[] {uid, later}) {
                RaftGroup copy = replica(cluster, 2, topic);
                long applied = replica(cluster, 1, topic).state().appliedIndex();
                Nodes.await(
                        "a complete copy",
                        () -> copy.isComplete() && copy.state().appliedIndex() >= applied);
                assertThat(copy.membership().voters()).doesNotContain(standby);
            }
        }
    }

    private static RaftGroup replica(TestCluster cluster, int node, long uid) {
        return cluster.node(node).view().store().group(new GroupId(uid, 0)).orElseThrow();
    }
}
