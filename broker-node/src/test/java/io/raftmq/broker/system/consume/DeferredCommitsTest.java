package io.raftmq.broker.system.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SiteCluster;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ClassicQueueResponse;
import io.raftmq.client.wire.proto.SiteRequest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader that ends without a leadership transfer stores its deferred offsets. No gateway is involved, whose query would do that. */
@Tag("cluster")
class DeferredCommitsTest {
    @Test
    void anOffsetSurvivesAStopWithoutASuccessor(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of())) {
            long uid = topicWithAnOffset(cluster);
            assertThat(commit(cluster, uid, 1).getDeferred()).isTrue();

            cluster.stop(1);
            cluster.start(1);

            assertThat(committed(cluster, uid)).isOne();
        }
    }

    @Test
    void anOffsetSurvivesASiteSwitch(@TempDir Path dir) throws Exception {
        try (SiteCluster sites = new SiteCluster(dir, 1, 1)) {
            TestCluster cluster = sites.cluster();
            long uid = topicWithAnOffset(cluster);
            sites.awaitCopied();
            assertThat(commit(cluster, uid, 1).getDeferred()).isTrue();

            cluster.askUntilDecided(
                    ApiKey.SWITCH_SITE,
                    SiteRequest.newBuilder().setSite(SiteCluster.B).build());
            Nodes.await("the other site leads", () -> cluster.leaderOf(uid) == 2);

            assertThat(committed(cluster, uid)).isOne();
        }
    }

    private static long topicWithAnOffset(TestCluster cluster) throws Exception {
        long uid = cluster.createTopic("orders", 1);
        cluster.produce(uid, 0);
        commit(cluster, uid, 0);
        return uid;
    }

    private static ClassicQueueResponse commit(TestCluster cluster, long uid, long offset) throws Exception {
        return ask(
                cluster,
                request(uid, ClassicAction.CLASSIC_ADVANCE)
                        .setOffset(offset)
                        .setUnawaited(true)
                        .build());
    }

    private static long committed(TestCluster cluster, long uid) throws Exception {
        return ask(cluster, request(uid, ClassicAction.CLASSIC_QUERY).build()).getOffset();
    }

    private static ClassicQueueRequest.Builder request(long uid, ClassicAction action) {
        return ClassicQueueRequest.newBuilder()
                .setGroup("billing")
                .setTopicUid(uid)
                .setAction(action);
    }

    private static ClassicQueueResponse ask(TestCluster cluster, ClassicQueueRequest request) throws Exception {
        WireProbe.Reply[] reply = new WireProbe.Reply[1];
        Nodes.await("the leader responds", () -> {
            try (WireProbe probe = new WireProbe(
                    cluster.node(cluster.leaderOf(request.getTopicUid())).clientPort())) {
                reply[0] = probe.ask(ApiKey.CLASSIC_QUEUE, request);
                return !reply[0].failed();
            }
        });
        return reply[0].as(ClassicQueueResponse.parser());
    }
}
