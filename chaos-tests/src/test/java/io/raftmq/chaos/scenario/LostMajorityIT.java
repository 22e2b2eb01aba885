package io.raftmq.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.chaos.cluster.BrokerCommand;
import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.cluster.SharedClassArchive;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.history.Send;
import io.raftmq.chaos.history.Sends;
import io.raftmq.chaos.history.Stamp;
import io.raftmq.chaos.workload.LogDrain;
import io.raftmq.chaos.workload.LogSenders;
import io.raftmq.chaos.workload.Topics;
import io.raftmq.client.RaftMqClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Two of three nodes are lost while the third lags. The runbook's commands bring the cluster back. */
@ExtendWith(SharedClassArchive.class)
class LostMajorityIT {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 3;
    private static final List<Integer> LOST = List.of(2, 3);
    private static final int FENCED = 6;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private ProcessCluster cluster;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES) // starts many JVMs in turn, beside other lanes
    void whatIsLostLiesBeyondTheReportedPoint() throws Exception {
        try (ProcessCluster started = ProcessCluster.of(directory, 3)) {
            cluster = started;
            cluster.start();
            List<Send> acknowledged = loadUntilTheMajorityIsLost();
            for (int node : LOST) {
                Files.move(cluster.layout().node(node).data(), aside(node));
            }

            assertThat(run("2,3")).contains("Nothing was changed");
            assertThat(run("--confirm")).contains("The recovery is complete");
            assertThat(run("--confirm")).contains("The recovery is complete");
            cluster.restart(1);
            JsonNode report = new ObjectMapper().readTree(run("--json")).get("recoveries");
            assertThat(report).hasSize(1);

            try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
                List<String> kept = read(client);
                checkReport(report.get(0), acknowledged, kept);
                oldDirectoriesReturn();
                assertThat(read(client)).isEqualTo(kept);

                LOST.forEach(cluster::wipe);
                LOST.forEach(cluster::launch);
                Deadline.await(
                        PATIENCE,
                        () -> Topics.partitions(client, TOPIC).stream()
                                .allMatch(partition -> partition.replicas().size() == 3),
                        () -> "three replicas: " + Topics.partitions(client, TOPIC));
                assertThat(run("partitions")).contains(TOPIC);
                cluster.kill(1);
                assertThat(read(client)).as("from the new nodes alone").isEqualTo(kept);
            }
        }
    }

    private List<Send> loadUntilTheMajorityIsLost() {
        History history = new History(1_000_000);
        try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            Topics.create(client, TOPIC, PARTITIONS);
            try (LogSenders load = new LogSenders(client, TOPIC, PARTITIONS, history, 2, 500)) {
                load.start();
                awaitMore(load);
                cluster.process(1).stop(PATIENCE);
                awaitMore(load);
            }
        }
        cluster.killAtOnce(LOST);
        return Sends.of(history.events()).stream()
                .filter(send -> send.outcome() == Send.Outcome.ACKNOWLEDGED)
                .toList();
    }

    private static void awaitMore(LogSenders load) {
        long wanted = load.acked() + 1_000;
        Deadline.await(PATIENCE, () -> load.acked() > wanted, () -> load.acked() + " acknowledged");
    }

    private static void checkReport(JsonNode report, List<Send> acknowledged, List<String> kept) {
        Set<String> present = Set.copyOf(kept);
        assertThat(report.get("partitions")).hasSize(PARTITIONS);
        for (JsonNode row : report.get("partitions")) {
            long certain = row.get("lastCertainOffset").asLong();
            assertThat(row.get("outcome").asText()).isEqualTo("uncertain");
            assertThat(certain).isPositive();
            assertThat(row.get("certainTimeMs").asLong()).isPositive();
            assertThat(acknowledged.stream()
                            .filter(send ->
                                    send.partition() == row.get("partition").asInt())
                            .filter(send ->
                                    !present.contains(send.partition() + "/" + send.offset() + " " + send.stamp()))
                            .map(Send::offset))
                    .as("the lost offsets of %s", row)
                    .isNotEmpty()
                    .allMatch(offset -> offset > certain);
        }
    }

    /** Together they are a majority of the old cluster. */
    private void oldDirectoriesReturn() throws IOException {
        for (int node : LOST) {
            Files.move(aside(node), cluster.layout().node(node).data());
        }
        LOST.forEach(cluster::launch);
        for (int node : LOST) {
            assertThat(cluster.process(node).awaitExit(PATIENCE)).isEqualTo(FENCED);
            assertThat(cluster.layout().node(node).data().resolve("fenced")).exists();
        }
        cluster.launch(2);
        assertThat(cluster.process(2).awaitExit(PATIENCE)).isEqualTo(FENCED);
        assertThat(cluster.process(2).logTail()).contains("cannot start: this data directory is fenced");
    }

    private static List<String> read(RaftMqClient client) {
        List<String> messages = new ArrayList<>();
        LogDrain.read(
                client,
                TOPIC,
                PARTITIONS,
                message -> messages.add(message.partition() + "/" + message.offset() + " "
                        + message.properties().get(Stamp.PROPERTY)));
        return messages;
    }

    private Path aside(int node) {
        return directory.resolve("lost-" + node);
    }

    /** Runs the runbook's command that ends with this word, on node 1; it must succeed. */
    private String run(String lastWord) throws Exception {
        List<String> words = Files.readAllLines(Path.of("../docs/operations/lost-majority.md")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("raftmq ") && line.endsWith(" " + lastWord))
                .map(line -> List.of(line.substring("raftmq ".length()).split(" ")))
                .findFirst()
                .orElseThrow();
        if (!words.get(0).equals("recover")) {
            return Runbook.raftmq(Stream.concat(Stream.of("--bootstrap", cluster.bootstrap()), words.stream()))
                    .ok();
        }
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(BrokerCommand.java(
                        List.of("-XX:TieredStopAtLevel=1", "-Dlogback.configurationFile=logback.xml"),
                        "io.raftmq.broker.Main",
                        words))
                .directory(cluster.layout().node(1).home().toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        Process process = builder.start();
        try {
            assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(err)).isZero();
            return Files.readString(out);
        } finally {
            process.destroyForcibly();
        }
    }
}
