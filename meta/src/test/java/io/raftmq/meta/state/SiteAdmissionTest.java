package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterClusterRequest;
import io.raftmq.client.wire.proto.RemoveNodeRequest;
import io.raftmq.client.wire.proto.SiteRequest;
import io.raftmq.client.wire.proto.SiteResponse;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Sites;
import io.raftmq.meta.record.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SiteAdmissionTest {

    @Test
    void theLowestFounderDecidesTheActiveSite() {
        SiteWorld sites = new SiteWorld();
        sites.world.form(3);
        assertThat(refused(ErrorCode.NOT_READY, () -> sites.start(3, "b")))
                .hasMessageContaining("node 1 must register first");
        sites.start(1, "a");
        sites.start(3, "b");
        assertThat(sites.world.create("early", 4, 1).getPartitionsList())
                .allMatch(partition -> partition.getReplicasList().equals(List.of(1)));
        sites.start(2, "a");
        sites.settle();
        sites.assertAtRest("a", "b");
    }

    @Test
    void aNodeKeepsItsSiteAndThereAreAtMostTwo() {
        SiteWorld sites = new SiteWorld(1, 1);
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> sites.start(2, "a")))
                .hasMessageContaining("belongs to site b");
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> sites.start(1, "")))
                .hasMessageContaining("belongs to site a");
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> sites.start(3, "")))
                .hasMessageContaining("has no site");
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> sites.start(3, "c")))
                .hasMessageContaining("at most two sites");
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> sites.start(3, "b/")))
                .hasMessageContaining("letters");
    }

    @Test
    void aRollingRestartNamesAnExistingCluster() {
        SiteWorld sites = new SiteWorld();
        sites.world.form(2);
        sites.start(1, "");
        sites.start(2, "");
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> sites.start(3, "b")))
                .hasMessageContaining("node 1 has no site");
        sites.start(2, "a");
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> sites.start(1, "aa")))
                .hasMessageContaining("existing nodes are in site a");
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> sites.start(3, "b")))
                .hasMessageContaining("node 1 has no site");
        sites.withTopic(2).start(1, "a");
        sites.start(3, "b");
        sites.settle();
        sites.assertAtRest("a", "b");
    }

    @Test
    void nothingIsRecordedBelowTheFeatureLevel() {
        SiteWorld sites = new SiteWorld();
        sites.world.form(2);
        assertThat(refused(ErrorCode.FEATURE_LEVEL, () -> sites.start(1, "a", 0, "", 3)))
                .hasMessageContaining("node.site");
        sites.start(1, "", 0, "", 3);
        sites.start(2, "", 0, "", 3);
        sites.start(1, "a");
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> sites.start(2, "aa")))
                .hasMessageContaining("existing nodes are in site a");
        sites.start(2, "a");
        sites.withTopic(1);
        assertThat(refused(
                        ErrorCode.FEATURE_LEVEL,
                        () -> sites.alter(TopicSettingsChange.newBuilder().setStandbyReplicas(0))))
                .hasMessageContaining("standby_replicas");
        assertThat(sites.image().nodes().values()).extracting(Node::site).containsOnly("");
        sites.world.ask(
                ApiKey.ALTER_CLUSTER,
                AlterClusterRequest.newBuilder()
                        .setFeatureLevel(FeatureLevel.SITES)
                        .build());
        sites.tick();
        assertThat(sites.image().nodes().values()).extracting(Node::site).containsOnly("a");
        assertThat(sites.image().sites().active()).isEqualTo("a");
    }

    @Test
    void onlyADeadStandbySiteCanBeRemoved() {
        SiteWorld sites = new SiteWorld(1, 2).withTopic(3);
        sites.kill(2);
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> remove(sites, "a")))
                .hasMessageContaining("the active site");
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> remove(sites, "b")))
                .hasMessageContaining("node 3 is alive");
        sites.kill(3);
        assertThat(remove(sites, "b")).containsExactly(2, 3);
        sites.settle();
        assertThat(sites.image().nodes().keySet()).containsExactly(1);
        assertThat(sites.partitions()).noneMatch(partition -> partition.touches(2) || partition.touches(3));
        sites.start(2, "c", 1, "", FeatureLevel.SUPPORTED);
        sites.settle();
        sites.assertAtRest("a", "c");
    }

    @Test
    void aSiteEndsWithItsLastNode() {
        SiteWorld sites = new SiteWorld(1, 1).withTopic(2);
        sites.kill(2);
        sites.drain(2);
        sites.settle();
        sites.world.ask(
                ApiKey.REMOVE_NODE, RemoveNodeRequest.newBuilder().setNodeId(2).build());
        sites.tick();
        assertThat(sites.image().sites()).isEqualTo(new Sites("a", "", false));
    }

    private static List<Integer> remove(SiteWorld sites, String site) {
        SiteRequest request = SiteRequest.newBuilder().setSite(site).build();
        return ((SiteResponse) sites.world.ask(ApiKey.REMOVE_SITE, request)).getRemovedNodesList();
    }
}
