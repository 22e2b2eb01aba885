package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The report of {@code deploy/bench/compare}, which the README quotes: it must not call reached what was not seen to be. */
@Tag("cluster")
@Tag("realtime")
@Tag("release")
class ComparisonReportTest {
    private static final String FEW = "1 KiB, 8 partitions, 256 in flight";
    private static final String AGAINST_PEERS = "| 256 in flight: rate against the best peer's | at least 4.00 | ";
    private static final String LOST = "| messages that failed or were lost, in all rounds together | none | ";
    private static final String FAILED = "| rounds of any broker in which a measurement failed | none | ";

    @TempDir
    static Path classes;

    @TempDir
    Path out;

    private final List<String> results = new ArrayList<>();

    /** The workloads and RaftMQ's driver, too: no module builds them, and they must keep up with the client. */
    @BeforeAll
    static void compile() throws Exception {
        BenchBuild.of(classes, "report", "core", "pipe", "raftmq", "sites");
    }

    @Test
    void aRatioIsTakenWithinItsRoundAgainstTheBestPeerAndTheMedianDecides() throws Exception {
        rates(1, 100, 20, 10);
        rates(2, 300, 10, 100);
        rates(3, 90, 20, 10);
        assertThat(report(0))
                .contains(
                        AGAINST_PEERS + "3.00 / **4.50** / 5.00 | reached |",
                        LOST + "0 | reached |",
                        FAILED + "0 | reached |")
                .doesNotContain("128 B", "rocketmq-client", "SYNC_FLUSH");
    }

    @Test
    void aRoundInWhichRaftMqFailedIsNotPassedOver() throws Exception {
        rates(1, 100, 20, 10);
        result("raftmq", 2, FEW, "\"failed\":\"timed out\",\"msgPerS\":100");
        result("raftmq", 2, "whatever else is missing", "\"failed\":true");
        result("kafka", 2, FEW, "\"msgPerS\":20");
        assertThat(report(1))
                .contains(
                        AGAINST_PEERS + "5.00 | **not judged** |",
                        LOST + "0 | **not judged** |",
                        FAILED + "1 | **missed** |");
    }

    @Test
    void theSlowerPeerDoesNotStandInForOneThatFailed() throws Exception {
        rates(1, 100, 20, 10);
        result("raftmq", 2, FEW, "\"msgPerS\":100");
        result("kafka", 2, "whatever else is missing", "\"failed\":true");
        result("rocketmq", 2, FEW, "\"msgPerS\":10");
        assertThat(report(1)).contains(AGAINST_PEERS + "5.00 | **not judged** |", LOST + "0 | reached |");
    }

    @Test
    void whatRaftMqLostInAnyRoundCountsAndWhatAPeerLostDoesNot() throws Exception {
        result("raftmq", 1, FEW, "\"errors\":1,\"failedSends\":2,\"neverAnswered\":4");
        result("raftmq", 2, FEW, "\"ackedThenLost\":8,\"neverReceived\":16,\"count\":100,\"incomplete\":68");
        result("kafka", 2, FEW, "\"errors\":64");
        assertThat(report(0)).contains(LOST + "63 | **missed** |");
    }

    @Test
    void whoWasMeasuredWhileCompilersWorkedIsNamed() throws Exception {
        result("kafka", 1, FEW, "\"seconds\":10,\"compilingS\":2.9");
        result("kafka", 2, FEW, "\"seconds\":10,\"compilingS\":1.9");
        result("pipe", 1, FEW, "\"compilingS\":1.9");
        assertThat(report(0).lines().filter(line -> line.contains("not warm")))
                .containsExactly("- not warm: kafka, round 1, " + FEW + " (compilers used 0.29 of a core)");
    }

    @Test
    void theGatewaySuiteHasItsOwnGoalsAndStatesItsSettings() throws Exception {
        gateway("raftmq", 160, 90, "\"totalRssMiB\":400,\"anonymousRssMiB\":300,\"heaps\":\"n1 512m\"");
        gateway("rocketmq", 100, 100, "\"totalRssMiB\":1000,\"anonymousRssMiB\":500,\"heaps\":\"b0 1g\"");
        assertThat(report(0))
                .contains(
                        "synchronous sends, rate against RocketMQ's | at least 1.50 | 1.60 | reached |",
                        "push consumption, rate against RocketMQ's | at least 1.20 | 0.90 | **missed** |",
                        "total RSS against RocketMQ's | at most 0.50 | 0.40 | reached |",
                        "anonymous RSS against RocketMQ's | at most 0.50 | 0.60 | **missed** |",
                        "SYNC_FLUSH",
                        "heap limits: n1 512m",
                        "heap limits: b0 1g",
                        "Total RSS includes mapped files")
                .doesNotContain("page cache of the master", "256 in flight", "shared push");
    }

    @Test
    void workloadsAreJudgedAgainstEachPeersBestSettingAndAPeersWinIsListed() throws Exception {
        Map.of(
                        "raftmq",
                        100,
                        "baseline",
                        125,
                        "kafka",
                        20,
                        "kafka-large",
                        200,
                        "rocketmq",
                        10,
                        "rocketmq-sync-large",
                        50)
                .forEach((peer, rate) -> result(peer, 1, "bulk", "\"msgPerS\":" + rate));
        Map.of("raftmq", 90, "baseline", 10, "kafka", 20, "rocketmq-sync", 30)
                .forEach((peer, rate) -> result(
                        peer,
                        1,
                        "separate producers, one send in flight each",
                        "\"msgPerS\":" + rate + ",\"serverCpuSPerM\":" + 900 / rate));
        result("raftmq", 1, "bulk with a tag and a key", "\"msgPerS\":85");
        result("raftmq", 1, "push consumption", "\"msgPerS\":100");
        result("raftmq", 1, "push consumption, pipelined idempotent listener", "\"msgPerS\":20");
        result("raftmq", 1, "push consumption, FIFO with 100 message groups", "\"msgPerS\":50");
        result("raftmq", 1, "separate producers, one send in flight each, with time slices", "\"msgPerS\":45");
        result("raftmq", 1, "rocketmq-client: transactions", "\"msgPerS\":20");
        result("rocketmq-sync", 1, "rocketmq-client: transactions", "\"msgPerS\":10");
        result("loops-1", 1, "batching of separate producers", "\"entriesPerMsg\":0.25");
        result("loops-16", 1, "batching of separate producers", "\"entriesPerMsg\":0.5");
        String report = report(0);
        assertThat(report)
                .contains(
                        "separate producers: rate against the best peer's | at least 1.50 | 3.00 | reached |",
                        "time slices: rate against the best peer's | at least 2.00 | 1.50 | **missed** |",
                        "transactions, rate against RocketMQ's | at least 1.50 | 2.00 | reached |",
                        "16 event loops against one | at least 0.80 | 0.50 | **missed** |",
                        "a tag and a key: rate against plain | at least 0.80 | 0.85 | reached |",
                        "idempotent listener: rate against plain | at least 0.12 | 0.20 | reached |",
                        "100 message groups: rate against plain | at least 0.03 | 0.50 | reached |",
                        "for noise) | at least 0.90 | 0.80 | **missed** |",
                        "| bulk | 0.80 | 0.50 | 2.00 |",
                        "minutes apart");
        assertThat(report.lines()
                        .dropWhile(line -> !line.equals("### Where a peer wins"))
                        .skip(4)
                        .takeWhile(line -> !line.isEmpty()))
                .containsExactly("| bulk | messages a second | kafka-large | 200 | 100 |");
    }

    @Test
    void withManyTopicsARatioAboveOneFavorsRaftMqAndRowsThatRunOnceAreJudged() throws Exception {
        for (int round = 1; round <= 2; round++) {
            result("raftmq", round, "64 topics, a push group", "\"msgPerS\":80,\"entriesPerMsg\":1.4");
            result("rocketmq-master", round, "64 topics, a push group", "\"msgPerS\":100");
            result("raftmq", round, "64 topics, a push group, 200 msg/s", "\"e2eP99ms\":40");
            result("rocketmq-master", round, "64 topics, a push group, 200 msg/s", "\"e2eP99ms\":10");
            result("raftmq", round, "a node is killed", "\"slowestSendMs\":300");
            result("baseline", round, "a node is killed", "\"slowestSendMs\":200");
        }
        result("raftmq", 2, "64 topics, a push group, idle", "\"idleCores\":0.1");
        result("rocketmq-master", 2, "64 topics, a push group, idle", "\"idleCores\":0.3");
        result("raftmq", 2, "50 queues, a push group, 200 msg/s", "\"beyondIdleUsPerMsg\":1000");
        result("raftmq", 2, "5,000 queues, a push group, 200 msg/s", "\"beyondIdleUsPerMsg\":2500");

        assertThat(report(0))
                .contains(
                        "msg/s, advantage over RocketMQ | at least 0.75 | 0.80 / **0.80** / 0.80 | reached |",
                        "p99, ms, advantage over RocketMQ | at least 0.70 | 0.25 / **0.25** / 0.25 | **missed** |",
                        "cores, advantage over RocketMQ | at least 2.00 | 3.00 | reached |",
                        "entries per message | at most 1.05 | 1.40 / **1.40** / 1.40 | **missed** |",
                        "against that of 50 | at most 2.00 | 2.50 | **missed** |",
                        "the baseline's | at most 1.10 | 1.50 / **1.50** / 1.50 | **missed** |",
                        "idle: cores | 0.10 | rocketmq-master | 0.30 | 3.00 |",
                        "without failover");
    }

    @Test
    void fastSendsDoNotHideUploadsThatFallBehind() throws Exception {
        result("raftmq", 1, "bulk to an untiered topic", "\"msgPerS\":100");
        result("raftmq", 1, "bulk to a tiered topic", "\"sentPerS\":90,\"msgPerS\":70");
        result("raftmq", 1, "reading a local backlog", "\"msgPerS\":200");
        result("raftmq", 1, "reading an archived backlog", "\"msgPerS\":120");

        assertThat(report(0))
                .contains(
                        "until acknowledged: rate against untiered | at least 0.80 | 0.90 | reached |",
                        "until uploaded: rate against untiered | at least 0.80 | 0.70 | **missed** |",
                        "a local backlog's | at least 0.50 | 0.60 | reached |");
    }

    @Test
    void aDelayedOrCutStandbyIsComparedWithAnUndelayedOne() throws Exception {
        result("sites", 1, "bulk, undelayed standby", "\"msgPerS\":100");
        result("sites", 1, "bulk, standby 50 ms away", "\"msgPerS\":95,\"standbyLagMs\":120");
        result("sites", 1, "bulk, standby cut off", "\"msgPerS\":80");

        assertThat(report(0))
                .contains(
                        "50 ms away: rate against undelayed | at least 0.90 | 0.95 | reached |",
                        "cut off: rate against undelayed | at least 0.90 | 0.80 | **missed** |",
                        "the standby's lag when the sends end, ms | 120 |");
    }

    private void gateway(String peer, int sends, int deliveries, String memory) {
        result(peer, 1, "rocketmq-client: 32 threads of synchronous 1 KiB sends", "\"msgPerS\":" + sends);
        result(peer, 1, "rocketmq-client: push consumption of a backlog", "\"msgPerS\":" + deliveries + "," + memory);
    }

    private void rates(int round, int raftMq, int kafka, int rocketMq) {
        Map.of("raftmq", raftMq, "kafka", kafka, "rocketmq", rocketMq)
                .forEach((peer, rate) -> result(peer, round, FEW, "\"msgPerS\":" + rate));
    }

    private void result(String peer, int round, String label, String figures) {
        results.add("{\"peer\":\"%s\",\"round\":%s,\"label\":\"%s\",%s}".formatted(peer, round, label, figures));
    }

    private String report(int exitCode) throws Exception {
        Path markdown = out.resolve("compare.md");
        Script run = new BenchBuild(classes)
                .run(
                        "peers.Report",
                        Files.write(out.resolve("results.jsonl"), results).toString(),
                        Files.writeString(out.resolve("settings"), "settings").toString(),
                        markdown.toString(),
                        out.resolve("compare.html").toString());
        assertThat(run.exitCode()).as(run.output()).isEqualTo(exitCode);
        return Files.readString(markdown);
    }
}
