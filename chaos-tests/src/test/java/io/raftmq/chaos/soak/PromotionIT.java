package io.raftmq.chaos.soak;

import static io.raftmq.chaos.tier.TierProbe.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.chaos.checker.Anomaly;
import io.raftmq.chaos.checker.PromotionChecker;
import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.cluster.Health;
import io.raftmq.chaos.cluster.NodeLayout;
import io.raftmq.chaos.cluster.Pace;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.cluster.ProcessSite;
import io.raftmq.chaos.cluster.SharedClassArchive;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.history.Send;
import io.raftmq.chaos.history.Sends;
import io.raftmq.chaos.history.Stamp;
import io.raftmq.chaos.network.Links;
import io.raftmq.chaos.network.Network;
import io.raftmq.chaos.scenario.Runbook;
import io.raftmq.chaos.scenario.Runbook.Result;
import io.raftmq.chaos.tier.TestStore;
import io.raftmq.chaos.tier.TierProbe;
import io.raftmq.chaos.workload.LogDrain;
import io.raftmq.chaos.workload.LogSenders;
import io.raftmq.chaos.workload.Topics;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.StartFrom;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The active site is lost after a series of faults, and returns as the standby. See docs/internals/testing-sites.md. */
@ExtendWith(SharedClassArchive.class)
@EnabledIf("io.raftmq.chaos.network.Network#available")
class PromotionIT {
    private static final long SEED = Long.getLong("chaos.seed", 1);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final int PARTITIONS = 2;
    private static final int DRAIN = 1;
    private static final Duration LATENCY = Duration.ofMillis(50);
    private static final long SLOW_BYTES_PER_SECOND = 4_000;

    private static final int REFUSED = 1;
    private static final int UNAVAILABLE = 3;
    private static final int FENCED = 6;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final History history = new History(2_000_000);
    private final PromotedState state = new PromotedState();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private ProcessCluster cluster;
    private Network network;
    private ProcessSite a;
    private ProcessSite b;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void lossLiesOnlyBeyondTheReportedPoint() throws Exception {
        try (TestStore store = TestStore.directory(dir);
                ProcessCluster nodes = ProcessCluster.networked(dir.resolve("nodes"), 5, settings(store))) {
            cluster = nodes;
            a = ProcessSite.assign(cluster, "a", 1, 2, 3);
            b = ProcessSite.assign(cluster, "b", 4, 5);
            network = cluster.network().orElseThrow();
            network.identifyNodes(false);
            step("starting");
            startNodes();
            Map<Integer, Long> copied = loadUnderFaults(store);

            step("site a is lost");
            network.identifyNodes(false);
            a.destroy();
            Instant disaster = Instant.now();
            JsonNode plan = JSON.readTree(site("promote", "b", "--json").ok());
            assertThat(plan.required("state").asText()).isEqualTo("planned");
            JsonNode report = promoteWithACrash();

            step("checking " + report);
            try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
                LogDrain.read(
                        client,
                        TOPIC,
                        PARTITIONS,
                        message -> history.read(
                                DRAIN,
                                Stamp.parse(message.properties().get(Stamp.PROPERTY)),
                                message.partition(),
                                message.offset()));
                checkLoss(plan, copied);
                checkLoss(report, copied);
                checkReusedOffsets(client, report);
                state.check(client, report, disaster);
                TierProbe tier = new TierProbe(client.admin(), httpAddresses(b.layouts()), store);
                assertThat(tier.total(TierProbe.READ_BYTES)).isPositive();
                returnOldSite(client);
            }
            assertThat(cluster.quarantined()).isEmpty();
            step("done");
        }
    }

    private static Map<String, String> settings(TestStore store) {
        Map<String, String> settings = new HashMap<>(Round.settings(List.of()));
        store.settings().stream().map(each -> each.split("=", 2)).forEach(each -> settings.put(each[0], each[1]));
        settings.put("retention.check", "1s");
        settings.put("cluster.join-from", "127.0.0.1"); // the source of connections that the relays do not identify
        return settings;
    }

    /** Five JVMs on a busy machine can need longer than the cluster allows a node. */
    private void startNodes() {
        List<NodeLayout> nodes = cluster.layout().nodes();
        nodes.forEach(node -> cluster.launch(node.id()));
        for (NodeLayout node : nodes) {
            var process = cluster.process(node.id());
            Deadline.await(
                    TIMEOUT.multipliedBy(2),
                    () -> !process.alive() || Health.ready(node),
                    () -> "node " + node.id() + " ready; its log:\n" + process.logTail());
        }
        cluster.awaitReady();
    }

    /** Returns an offset of each partition that the standby is known to have applied. */
    private Map<Integer, Long> loadUnderFaults(TestStore store) throws Exception {
        try (RaftMqClient client = RaftMqClient.connect(a.bootstrap())) {
            step("writing");
            Topics.create(client, TOPIC, PARTITIONS);
            client.admin()
                    .alterGroup(GROUP, GroupSettings.unchanged().withRetry(RetryPolicy.fixed(Duration.ofMillis(500))));
            state.write(client);
            try (PushConsumer consumer = consume(client);
                    LogSenders load = new LogSenders(client, TOPIC, PARTITIONS, history, 2, 25)) {
                load.start();
                awaitSends();
                List<Integer> killed = List.of(anyOf(a), anyOf(b));
                step("killing nodes " + killed);
                cluster.killAtOnce(killed);
                awaitSends();
                load.stop(); // it would slow down the starts
                startNodes();
                load.start();

                step("resetting all connections, and delaying the link");
                network.identifyNodes(true);
                network.healAndReset();
                a.link(b, LATENCY, Links.UNLIMITED);
                awaitSends();
                Map<Integer, Long> copied = lastAcknowledged();
                try (Pace.Wait wait = Pace.waiting()) {
                    awaitCopy(a, b);
                    new TierProbe(client.admin(), httpAddresses(cluster.layout().nodes()), store)
                            .awaitArchived(PromotedState.ARCHIVED);
                    Result early = site("promote", "b", "--confirm");
                    assertThat(early.exit())
                            .as("while site a answers: %s", early)
                            .isEqualTo(REFUSED);
                }

                step("throttling the link, then cutting it");
                a.link(b, LATENCY, SLOW_BYTES_PER_SECOND);
                awaitSends();
                a.cut(b);
                // A relay takes a connection for a client's if it cannot find its owner.
                b.nodes().forEach(node -> network.links().part(Links.CLIENTS, node));
                state.writeUncopied(client);
                awaitSends();
                return copied;
            }
        }
    }

    /** Kills a node once it has stored the plan. If the promotion is quicker than the kill, the command succeeds twice. */
    private JsonNode promoteWithACrash() throws Exception {
        int victim = anyOf(b);
        Path data = cluster.layout().node(victim).data();
        step("promoting, and killing node " + victim);
        CompletableFuture<Result> first = CompletableFuture.supplyAsync(() -> site("promote", "b", "--confirm"));
        Deadline.await(
                TIMEOUT,
                () -> first.isDone()
                        || Stream.of("prepared", "started", "1.done")
                                .anyMatch(stage -> Files.exists(data.resolve("recovery." + stage))),
                () -> "a plan in " + data);
        cluster.kill(victim);
        cluster.launch(victim);
        step("the first command ended with " + first.get());
        assertThat(first.get().exit()).as("%s", first.get()).isIn(0, UNAVAILABLE);

        // A node that waits for the rest of a promotion is not ready, so only the command can tell when it has started.
        AtomicReference<Result> repeated = new AtomicReference<>();
        Deadline.await(
                TIMEOUT,
                () -> {
                    repeated.set(site("promote", "b", "--confirm", "--json"));
                    return repeated.get().exit() != UNAVAILABLE;
                },
                () -> "the promotion: " + repeated);
        JsonNode report = JSON.readTree(repeated.get().ok());
        assertThat(report.required("state").asText()).isEqualTo("done");
        b.nodes().forEach(cluster::awaitReady);
        return report;
    }

    private void checkLoss(JsonNode report, Map<Integer, Long> copied) {
        Map<Integer, Long> certain = offsets(report, "lastCertainOffset");
        assertThat(report.findValuesAsText("outcome")).containsOnly("uncertain");
        copied.forEach((partition, offset) -> assertThat(certain.get(partition))
                .as("the reported point of partition %d", partition)
                .isGreaterThanOrEqualTo(offset));
        assertThat(PromotionChecker.check(history.events(), DRAIN, certain)).hasToString("no anomalies");
        assertThat(PromotionChecker.check(history.events(), DRAIN, offsets(report, "firstReusedOffset"))
                        .count(Anomaly.Kind.LOST))
                .as("had the report promised one message more than each partition kept")
                .isEqualTo(PARTITIONS);
    }

    /** The group has acknowledged other messages at these offsets in the lost site. */
    private void checkReusedOffsets(RaftMqClient client, JsonNode report) throws Exception {
        try (Producer producer = client.producer()) {
            offsets(report, "firstReusedOffset").forEach((partition, offset) -> {
                Message message = Message.builder(TOPIC)
                        .partition(partition)
                        .body("new in " + partition)
                        .build();
                assertThat(producer.send(message).offset()).isEqualTo(offset);
            });
        }
        List<String> stored = bodies(client);
        try (PushConsumer consumer = consume(client)) {
            TierProbe.awaitNone(
                    "messages that the group lacks",
                    () -> stored.stream()
                            .filter(body -> !consumed.contains(body))
                            .toList());
        }
    }

    private void returnOldSite(RaftMqClient client) throws Exception {
        List<String> stored = bodies(client);
        int old = anyOf(a);
        step("node " + old + " returns with its data");
        a.reconnect();
        cluster.launch(old);
        assertThat(cluster.process(old).awaitExit(TIMEOUT)).isEqualTo(FENCED);

        step("site a returns empty");
        a.nodes().forEach(cluster::wipe);
        startNodes();
        awaitCopy(b, a);

        step("switching back");
        site("switch", "a", "--yes").ok();
        TierProbe.awaitNone(
                "partitions that site a does not serve",
                () -> Topics.partitions(client, TOPIC).stream()
                        .filter(partition -> !Set.copyOf(partition.replicas()).equals(Set.copyOf(a.nodes())))
                        .toList());
        assertThat(bodies(client)).isEqualTo(stored);
    }

    private void awaitCopy(ProcessSite active, ProcessSite standby) throws Exception {
        standby.awaitCopyOf(active);
        TierProbe.awaitNone("incomplete copies", () -> {
            JsonNode status = JSON.readTree(site("status", "--json").ok());
            assertThat(status.required("activeSite").asText()).isEqualTo(active.name());
            return status.required("incomplete").asInt()
                                    + status.required("unknown").asInt()
                            == 0
                    ? List.of()
                    : List.of(status);
        });
    }

    /** Waits until each partition has acknowledged several sends that begin after this call. */
    private void awaitSends() throws Exception {
        long since = history.now();
        TierProbe.awaitNone(
                "partitions without new sends",
                () -> IntStream.range(0, PARTITIONS)
                        .filter(partition -> acknowledged()
                                        .filter(send -> send.partition() == partition && send.invoked() > since)
                                        .count()
                                < 40)
                        .boxed()
                        .toList());
    }

    private Map<Integer, Long> lastAcknowledged() {
        return acknowledged().collect(Collectors.toMap(Send::partition, Send::offset, Math::max));
    }

    private Stream<Send> acknowledged() {
        return Sends.of(history.events()).stream().filter(send -> send.outcome() == Send.Outcome.ACKNOWLEDGED);
    }

    private PushConsumer consume(RaftMqClient client) {
        PushConsumer consumer = client.pushConsumer(
                PushConsumerOptions.builder(GROUP)
                        .subscribe(TOPIC)
                        .startFrom(StartFrom.earliest())
                        .build(),
                message -> {
                    consumed.add(message.bodyAsString());
                    return ConsumeResult.SUCCESS;
                });
        consumer.start();
        return consumer;
    }

    private static List<String> bodies(RaftMqClient client) {
        List<String> bodies = new ArrayList<>();
        LogDrain.read(client, TOPIC, PARTITIONS, message -> bodies.add(message.bodyAsString()));
        return bodies;
    }

    private static Map<Integer, Long> offsets(JsonNode report, String field) {
        return report.required("partitions").findParents("topic").stream()
                .filter(row -> row.get("topic").asText().equals(TOPIC))
                .collect(Collectors.toMap(
                        row -> row.required("partition").asInt(),
                        row -> row.required(field).asLong()));
    }

    private static List<String> httpAddresses(List<NodeLayout> nodes) {
        return nodes.stream()
                .map(node -> NodeLayout.HOST + ":" + node.httpPort())
                .toList();
    }

    private int anyOf(ProcessSite site) {
        return site.nodes().get(random.nextInt(site.nodes().size()));
    }

    private Result site(String... arguments) {
        return Runbook.raftmq(Stream.concat(
                Stream.of("--bootstrap", cluster.bootstrap(), "--timeout", "60s", "site"), Stream.of(arguments)));
    }

    private static void step(String what) {
        System.out.println(Instant.now() + " promotion, seed " + SEED + ": " + what);
    }
}
