package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.cluster.identity.Founder;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.store.PeerAddress;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StartupTest {
    private static final List<Founder> FOUNDERS =
            Stream.of(1, 2, 3).map(id -> new Founder(id, new UUID(0, id))).toList();

    @Test
    void foundersVoteFirst() throws Exception {
        assertThat(votersOf("1@a:1:2,2@b:1:2,3@c:1:2")).isEqualTo(3);
    }

    /** Node 3 was replaced by node 4; the others must start all the same. */
    @Test
    void aFounderStartsWhenItsListNamesOthersByNow() throws Exception {
        assertThat(votersOf("1@a:1:2,2@b:1:2,4@d:1:2")).isZero();
    }

    private static int votersOf(String initial) throws Exception {
        BrokerConfig config = BrokerConfig.of(
                Map.of(
                        "node.id",
                        "1",
                        "data.dir",
                        "unused",
                        "advertised.host",
                        "a",
                        "client.port",
                        "2",
                        "raft.port",
                        "1",
                        "cluster.initial",
                        initial),
                Map.of());
        Identity identity = Identity.fresh(1, new UUID(0, 1)).asMember("cluster", 1, FOUNDERS);
        return Startup.metadataOptions(config, identity, new PeerAddress(config.advertisedHost(), config.raftPort(), 0))
                .initialNodes()
                .size();
    }
}
