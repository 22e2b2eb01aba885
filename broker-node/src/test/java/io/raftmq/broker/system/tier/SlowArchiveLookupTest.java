package io.raftmq.broker.system.tier;

import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A classic client reports a failed query as "no message", so the gateway outlasts a slow or failing store. */
@Tag("cluster")
class SlowArchiveLookupTest {
    private static final int SEND = 310;
    private static final int QUERY_MESSAGE = 12;
    private static final int VIEW_MESSAGE_BY_ID = 33;

    private static TierCluster tier;
    private static RemotingProbe client;
    private static RemotingRequests requests;

    @BeforeAll
    static void archiveAMessage(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        tier = TierCluster.start(dir, 3, Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0"));
        long uid = tier.createTopic("orders", 1);
        tier.cluster().awaitPreferredLeader(uid);
        BrokerNode follower = tier.cluster().node(tier.cluster().leaderOf(uid) % 3 + 1);
        client = new RemotingProbe(rocketMqOf(follower).brokerAddress(), null);
        requests = new RemotingRequests("orders", "shop", "shop@1", uid);
        assertThat(client.ask(requests.of(SEND)).code()).isEqualTo(ResponseCode.SUCCESS);
        tier.awaitArchived("orders");
    }

    @AfterAll
    static void stop() throws Exception {
        if (client != null) {
            client.close();
        }
        if (tier != null) {
            tier.close();
        }
    }

    @ParameterizedTest
    @CsvSource({QUERY_MESSAGE + ", false, 12", QUERY_MESSAGE + ", true, 1", VIEW_MESSAGE_BY_ID + ", false, 4"})
    void aLookupWaitsForTheStore(int code, boolean failing, int seconds) throws Exception {
        tier.evictCaches();
        int reads = tier.storeReads();
        if (failing) {
            tier.failStore();
        } else {
            tier.blockStore();
        }
        client.write(client.frame(requests.of(code)));
        TimeUnit.SECONDS.sleep(seconds);
        assertThat(tier.storeReads()).isGreaterThan(reads);
        tier.restoreStore();

        Command response = client.response();
        assertThat(response.code()).as(response.remark()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(response.body()).asString(UTF_8).contains(RemotingRequests.BODY);
    }

    @Test
    void anOutageIsReportedBeforeTheClientTimesOut() throws Exception {
        tier.evictCaches();
        tier.failStore();
        long start = System.nanoTime();
        Command response = client.ask(requests.of(QUERY_MESSAGE));
        tier.restoreStore();

        assertThat(response.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(18));
    }
}
