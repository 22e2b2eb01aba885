package io.raftmq.broker.system.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RemotingSamples;
import io.raftmq.client.Admin;
import io.raftmq.client.TopicSettings;
import io.raftmq.simulation.Host;
import io.raftmq.simulation.Simulation;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A classic send to a topic that stores retries once, whose connection closes before it is stored. */
@Tag("cluster")
class AbandonedAttemptsTest {
    private static final int SEND = 10;
    private static final int UNREGISTER = 35;

    @RegisterExtension
    static final SharedCluster cluster =
            new SharedCluster(3, Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0"));

    /**
     * The former leader may have told the client's retry that there is no copy, and the new one does not know that. After 130 ms, the
     * gateway has just begun to wait for its next attempt.
     */
    @ParameterizedTest
    @CsvSource({"false,0,0", "false,130,0", "true,0,1", "true,130,1"})
    void isDroppedUnlessItsClientHasShutDown(boolean shutsDown, int closesAfterMs, int stored) throws Exception {
        assumeTrue(Simulation.isActive(), "needs an election that ends after the connection, and within a second");
        String topic = cluster.name("orders");
        Admin admin = cluster.client().admin();
        admin.createTopic(topic, 1, TopicSettings.defaults().withDedupeRetries(true));
        int leader = cluster.leaderOf(admin.describeTopic(topic).orElseThrow().uid());
        int survivor = leader % 3 + 1;
        Host other = cluster.host(survivor % 3 + 1);
        String gateway = cluster.node(survivor).rocketMqAddress().orElseThrow();
        try (RemotingProbe staying = new RemotingProbe(gateway, null)) {
            assertThat(staying.ask(send(topic, 1)).code()).isZero();
            Thread.sleep(1_000);
            try (RemotingProbe leaving = new RemotingProbe(gateway, null)) {
                // An election can take less time than the abort.
                cluster.host(survivor).cutOff(other);
                cluster.abort(leader);
                leaving.write(leaving.frame(send(topic, 2)));
                if (shutsDown) {
                    leaving.write(
                            leaving.frame(Command.request(UNREGISTER, Map.of("clientID", "c", "producerGroup", "g"))));
                }
                Thread.sleep(closesAfterMs);
            }
            Thread.sleep(1); // for the gateway to read the close
            cluster.host(survivor).reconnect(other);
            Thread.sleep(2_000);

            assertThat(staying.ask(send(topic, 3)).fields()).containsEntry("queueOffset", "" + (1 + stored));
        }
    }

    /** The client may have crashed, and then does not retry. */
    @Test
    void isStoredIfTheLeaderStays() throws Exception {
        assumeTrue(Simulation.isActive(), "a node that seems paused drops the send");
        String topic = cluster.name("orders");
        Admin admin = cluster.client().admin();
        admin.createTopic(topic, 1, TopicSettings.defaults().withDedupeRetries(true));
        int leader = cluster.leaderOf(admin.describeTopic(topic).orElseThrow().uid());
        String gateway = cluster.node(leader).rocketMqAddress().orElseThrow();
        try (RemotingProbe staying = new RemotingProbe(gateway, null)) {
            assertThat(staying.ask(send(topic, 1)).code()).isZero();
            Thread.sleep(1_000);
            try (RemotingProbe leaving = new RemotingProbe(gateway, null)) {
                // The last send waits for the one in flight, and so reaches the leader after the close.
                slowFsync(Duration.ofMillis(20));
                leaving.write(leaving.frame(send(topic, 2)));
                Thread.sleep(1);
                leaving.write(leaving.frame(send(topic, 3)));
            }
            slowFsync(Duration.ZERO);
            Thread.sleep(1_000);

            assertThat(staying.ask(send(topic, 4)).fields()).containsEntry("queueOffset", "3");
        }
    }

    private static void slowFsync(Duration extra) {
        for (int node = 1; node <= 3; node++) {
            cluster.host(node).slowFsync(extra);
        }
    }

    /** The id has the born time, as that of a first attempt does. */
    private static Command send(String topic, int number) {
        long now = System.currentTimeMillis();
        String id = "%08X%04X".formatted(now % (15 * 60_000), number);
        return Command.request(
                        SEND,
                        Map.of(
                                "producerGroup",
                                "g",
                                "topic",
                                topic,
                                "queueId",
                                "0",
                                "bornTimestamp",
                                "" + now,
                                "properties",
                                RemotingSamples.properties("UNIQ_KEY", id)))
                .withBody(new byte[] {1});
    }
}
