package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ids.OffsetId;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A classic group's retries are in another partition than its offset, and a promotion cuts the two at different moments. */
@Tag("cluster")
class SiteRetriesTest {
    private static final int SEND_BACK = 36;
    private static final int COMMIT = 15;
    private static final int LATE_RETRY = 18;
    private static final int DEAD_LETTER = -1;

    @Test
    void aGroupGoesBackOnlyToAMessageWhoseRetryIsLost(@TempDir Path dir) throws Exception {
        try (SiteCluster sites =
                new SiteCluster(dir, 1, 1, Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0"))) {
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
                    Nodes.await(
                            "the commit",
                            () -> member.ask(COMMIT, Map.of("commitOffset", "4"), "")
                                                    .code()
                                            == 0
                                    && member.committed() == 4);
                }
            }
            sites.awaitCopied();
            sites.stopSite(SiteCluster.A);

            BrokerNode promoted = sites.cluster().node(2);
            Orders.command(promoted, 0, "site promote b --confirm --allow-empty");
            sites.cluster().awaitReady(2);
            assertThat(committed(promoted, "kept")).isEqualTo(4);
            assertThat(committed(promoted, "lost")).isEqualTo(2);
        }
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
