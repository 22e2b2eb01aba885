package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.SwitchTraffic.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Admin;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.Broker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Switches to the standby site and back under load. See docs/internals/testing-sites.md. */
@Isolated
class SiteSwitchTest {
    private static final int NODES_PER_SITE = Integer.getInteger("chaos.site.nodes", 2);
    private static final int PARTITIONS = 3;
    private static final int SENDS_PER_PHASE = 20;

    @Test
    @Timeout(900)
    void aSwitchAndBackLosesAndMisordersNothing() throws Exception {
        SwitchLedger ledger = new SwitchLedger();
        try (Broker broker = Broker.startSites("switch", NODES_PER_SITE, NODES_PER_SITE);
                RaftMqClient client = RaftMqClient.connect(broker.bootstrap());
                SwitchTraffic traffic = new SwitchTraffic(ledger)) {
            Admin admin = client.admin();
            admin.createTopic(TOPIC, PARTITIONS, TopicSettings.defaults().withReplicationFactor(NODES_PER_SITE));
            for (String group : List.of("native", "grpc")) {
                admin.alterGroup(group, GroupSettings.unchanged().withRetry(RetryPolicy.fixed(Duration.ofMillis(500))));
            }
            awaitServedBy(admin, "a");
            traffic.start(broker, client);

            for (String site : List.of("b", "a")) {
                ledger.awaitSends(SENDS_PER_PHASE);
                ledger.awaitDeliveries();
                System.out.println(Instant.now() + " switching to " + site + " after " + ledger.counts());
                System.out.println(broker.raftmq("site", "switch", site, "--yes") + Instant.now());
                awaitServedBy(admin, site);
            }

            ledger.awaitSends(SENDS_PER_PHASE);
            traffic.stopSending();
            ledger.awaitDeliveries();
            ledger.checkOrder();
            try (var messages = admin.find(MessageQuery.byTime(TOPIC, null, null))) {
                List<String> stored = messages.map(MessageView::bodyAsString).toList();
                assertThat(stored).containsAll(ledger.allAcknowledged());
                assertThat(stored).filteredOn(body -> body.startsWith("native")).doesNotHaveDuplicates();
            }
            assertThat(broker.logs().lines())
                    .noneMatch(line -> line.contains("state mismatch") || line.contains("quarantine"));
        }
    }

    private static void awaitServedBy(Admin admin, String site) throws Exception {
        int first = site.equals("a") ? 1 : NODES_PER_SITE + 1;
        Set<Integer> nodes =
                IntStream.range(first, first + NODES_PER_SITE).boxed().collect(Collectors.toSet());
        Fixture.await(
                "all voters and leaders in site " + site,
                () -> admin.describeTopic(TOPIC).orElseThrow().partitions().stream()
                        .allMatch(partition ->
                                nodes.contains(partition.leader()) && nodes.equals(Set.copyOf(partition.replicas()))));
    }
}
