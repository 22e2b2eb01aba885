package io.raftmq.broker.system.site;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.RecoverRun;
import io.raftmq.broker.fixture.SiteCluster;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A classic group's retries are in another partition than its offset, and a promotion cuts the two at different moments. */
@Tag("cluster")
class SiteRetriesTest {
    private static final int SEND_BACK = 36;
    private static final int SEND = 10;
    private static final int PULL = 11;
    private static final int COMMIT = 15;
    private static final int LATE_RETRY = 18;
    private static final int DEAD_LETTER = -1;
    private static final Map<String, String> GATEWAY =
            Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0");

    @Test
    void aGroupGoesBackOnlyToAMessageWhoseRetryIsLost(@TempDir Path dir) throws Exception {
        try (SiteCluster sites = new SiteCluster(dir, 1, 1, GATEWAY)) {
            BrokerNode active = sites.cluster().node(1);
            long uid = sites.cluster().createTopic("orders", 1);
            try (Orders orders = Orders.at(active)) {
                orders.send("orders", 0, 4);
            }
            Orders.command(active, 0, "topic create %RETRY%lost --partitions 1 --standby-replicas 0");
            for (String group : new String[] {"kept", "lost"}) {
                try (ClassicMember member = new ClassicMember(active, "one", group, "orders").join()) {
                    sendBack(member, group, OffsetId.of(uid, 0, 1, false), DEAD_LETTER);
                    sendBack(member, group, OffsetId.of(uid, 0, 2, false), LATE_RETRY);
                    commitAll(member);
                }
            }
            Orders.command(active, 0, "topic create %RETRY%retrying --partitions 1 --standby-replicas 0");
            Orders.command(active, 0, "topic create %DEAD%exhausted --partitions 1 --standby-replicas 0");
            copyLastMessage(active, "retrying", 1);
            copyLastMessage(active, "exhausted", 17);
            copyLastMessage(active, "copied", 1);
            sites.awaitCopied();
            sites.stopSite(SiteCluster.A);

            BrokerNode promoted = sites.cluster().node(2);
            Orders.command(promoted, 0, "site promote b --confirm --allow-empty");
            sites.cluster().awaitReady(2);
            assertThat(committed(promoted, "kept")).isEqualTo(4);
            assertThat(committed(promoted, "lost")).isEqualTo(2);
            assertThat(committed(promoted, "retrying")).isEqualTo(3);
            assertThat(committed(promoted, "exhausted")).isEqualTo(3);
            assertThat(committed(promoted, "copied")).isEqualTo(4);

            try (ClassicMember early = new ClassicMember(promoted, "early", "lost", "orders").join();
                    ClassicMember late = new ClassicMember(promoted, "one", "lost", "orders").join()) {
                Nodes.await(
                        "another member has followed the rewind",
                        () -> early.pull(2).code() == 0);
                Map<String, String> pull =
                        Map.of("queueOffset", "4", "commitOffset", "4", "maxMsgNums", "32", "sysFlag", "1");
                Nodes.await("the former owner is moved back too", () -> {
                    Command response = late.ask(PULL, pull, "");
                    return response.code() == ResponseCode.PULL_OFFSET_MOVED && response.number("nextBeginOffset") == 2;
                });
            }
        }
    }

    @Test
    void aRecoveryWithinTheActiveSiteGoesBackToo(@TempDir Path dir) throws Exception {
        try (SiteCluster sites = new SiteCluster(dir, 2, 1, GATEWAY)) {
            TestCluster cluster = sites.cluster();
            BrokerNode first = cluster.node(1);
            Orders.command(first, 0, "topic create orders --partitions 1 --replicas 2");
            Orders.command(first, 0, "topic create %RETRY%lost --partitions 1 --replicas 1 --standby-replicas 0");
            try (Orders orders = Orders.at(first)) {
                orders.send("orders", 0, 4);
            }
            sites.awaitCopied();
            MetadataImage image = apiOf(first).image();
            try (ClassicMember member = new ClassicMember(first, "one", "lost", "orders").join()) {
                sendBack(
                        member,
                        "lost",
                        OffsetId.of(image.topic("orders").orElseThrow().uid(), 0, 2, false),
                        LATE_RETRY);
                commitAll(member);
            }
            sites.awaitCopied();
            int lost = image.partition(image.topic("%RETRY%lost").orElseThrow().group(0))
                    .orElseThrow()
                    .replicas()
                    .get(0)
                    .node();
            int survivor = lost == 1 ? 2 : 1;
            sites.stopSite(SiteCluster.A);
            sites.stopSite(SiteCluster.B);

            RecoverRun run =
                    RecoverRun.on(cluster, survivor, "--lost-nodes", lost + ",3", "--confirm", "--allow-empty");
            assertThat(run.status()).as(run.output()).isZero();
            cluster.start(survivor);
            assertThat(committed(cluster.node(survivor), "lost")).isEqualTo(2);
        }
    }

    @Test
    void aRecoveryWithoutSitesGoesBackToo(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3, GATEWAY)) {
            BrokerNode first = cluster.node(1);
            Nodes.await("the feature level", () -> apiOf(first).image().featureLevel() == FeatureLevel.SUPPORTED);
            long uid = cluster.createTopic("orders", 1);
            Orders.command(first, 0, "topic create %RETRY%lost --partitions 1 --replicas 1");
            try (Orders orders = Orders.at(first)) {
                orders.send("orders", 0, 4);
            }
            try (ClassicMember member = new ClassicMember(first, "one", "lost", "orders").join()) {
                Nodes.await(
                        "the group", () -> apiOf(first).image().group("lost").isPresent());
                sendBack(member, "lost", OffsetId.of(uid, 0, 2, false), LATE_RETRY);
                commitAll(member);
            }
            MetadataImage image = apiOf(first).image();
            int lost = image.partition(image.topic("%RETRY%lost").orElseThrow().group(0))
                    .orElseThrow()
                    .replicas()
                    .get(0)
                    .node();
            int survivor = lost % 3 + 1;
            int other = survivor % 3 + 1;
            // With one node down, a send is acknowledged only once the survivor has the whole log.
            cluster.stop(other);
            try (Orders orders = Orders.at(cluster.node(survivor))) {
                orders.send("orders", 4, 5);
            }
            cluster.stop(lost);
            cluster.stop(survivor);

            RecoverRun run =
                    RecoverRun.on(cluster, survivor, "--lost-nodes", lost + "," + other, "--confirm", "--allow-empty");
            assertThat(run.status()).as(run.output()).isZero();
            cluster.start(survivor);
            assertThat(committed(cluster.node(survivor), "lost")).isEqualTo(2);
        }
    }

    /** As RocketMQ's client does it: a plain send with the properties of the pulled message. */
    private static void copyLastMessage(BrokerNode node, String group, int failures) throws Exception {
        try (ClassicMember member = new ClassicMember(node, "one", group, "orders").join()) {
            Command[] pulled = new Command[1];
            Nodes.await("the last message", () -> {
                pulled[0] = member.pull(3);
                return pulled[0].code() == 0;
            });
            String message = new String(pulled[0].body(), StandardCharsets.ISO_8859_1);
            String topicField = "\6orders";
            String properties = message.substring(message.lastIndexOf(topicField) + topicField.length() + Short.BYTES);
            Map<String, String> fields = Map.of(
                    "topic",
                    "%RETRY%" + group,
                    "bornTimestamp",
                    "1",
                    "reconsumeTimes",
                    "" + failures,
                    "properties",
                    properties + "DELAY\1" + LATE_RETRY + "\2");
            Nodes.await("the copy", () -> member.ask(SEND, fields, "copy").code() == 0);
            commitAll(member);
        }
    }

    private static void commitAll(ClassicMember member) throws Exception {
        Nodes.await(
                "the commit",
                () -> member.ask(COMMIT, Map.of("commitOffset", "4"), "").code() == 0 && member.committed() == 4);
    }

    private static void sendBack(ClassicMember member, String group, OffsetId id, int level) throws Exception {
        Map<String, String> fields =
                Map.of("group", group, "originTopic", "orders", "offset", "" + id.pack(), "delayLevel", "" + level);
        Nodes.await("the send-back", () -> member.ask(SEND_BACK, fields, "").code() == 0);
    }

    private static long committed(BrokerNode node, String group) throws Exception {
        try (ClassicMember member = new ClassicMember(node, "one", group, "orders").join()) {
            return member.committed();
        }
    }
}
