package io.raftmq.chaos.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.chaos.cluster.FreePorts;
import io.raftmq.chaos.scenario.Runbook;
import io.raftmq.client.cli.RaftMqCli;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs every command of docs/operations/standby-site.md, in the page's order, with one node in each site. */
@Tag("cluster")
@Tag("realtime")
class StandbyRunbookTest {
    @TempDir
    Path dir;

    private final int base = FreePorts.base();
    private final Deque<String> page = new ArrayDeque<>();
    private Map<String, String> environment;

    @BeforeEach
    void readPage() throws Exception {
        Files.readAllLines(Path.of("../docs/operations/standby-site.md")).stream()
                .filter(line -> line.matches(" {4,}(raftmq|deploy/cluster|for) .*"))
                .map(line -> line.strip()
                        .replace("--standby 3", "--nodes 1 --standby 1 --base-port " + base)
                        .replace(" 1 2 3", " 1")
                        .replaceAll(" --dir sites/old[23]", "")
                        .replace("sites/", dir.resolve("cluster") + "/"))
                .forEach(page::add);
        environment = new HashMap<>(ClassPathJar.environment(dir.resolve("lib")));
        environment.put("RAFTMQ_JVM_OPTS", "-ea:io.raftmq... -XX:TieredStopAtLevel=1");
        environment.put("RAFTMQ_START_SECONDS", "180");
        environment.put("RAFTMQ_CLUSTER_DIR", dir.resolve("cluster").toString());
    }

    @AfterEach
    void stopNodes() throws Exception {
        script("deploy/cluster stop");
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void theSitesSwitchAndTheStandbySurvivesADisaster() throws Exception {
        assertThat(script(page.remove())).contains("Nodes of site a: 1; of site b: 2");
        cli(page.remove()).ok();
        assertThat(script("deploy/cluster rolling-restart --warm-up 0"))
                .containsSubsequence("Node 1 has restarted.", "Node 2 has restarted.");
        send("first");
        awaitCopied();
        assertThat(cli(page.remove()).ok()).containsPattern("b +standby +2");
        assertThat(cli(page.remove()).ok()).contains("site b is active");
        send("second");
        assertThat(cli(page.remove()).ok()).contains("site a is active");
        awaitCopied();

        script("deploy/cluster kill 2");
        send("uncopied");
        cli("raftmq produce orders --partition 0 --delay 1h timer").ok();
        script(page.remove());
        startStandbyAlone();
        assertThat(cli(page.remove()).ok()).containsPattern("orders +0 +uncertain");
        String confirm = page.remove();
        cli(confirm).ok();
        assertThat(cli(page.remove()).ok()).contains("orders");
        send("third");

        JsonNode report = json(confirm).at("/partitions/0");
        assertThat(report.path("firstReusedOffset").asLong()).isEqualTo(2);
        assertThat(new ProcessBuilder("bash", "-ec", page.remove()).start().waitFor())
                .isZero();
        assertThat(cli(page.remove()).ok()).contains("Found 1 message and 1 timer");
        assertThat(cli(page.remove()).ok()).contains("Sent 1 message and 1 timer");
        Path timer = Files.write(
                dir.resolve("timer.jsonl"),
                script(page.remove())
                        .lines()
                        .filter(line -> line.contains("deliverAt"))
                        .toList());
        cli("raftmq produce orders --from-json --file " + timer).ok();
        assertThat(json("raftmq timer list orders").findValuesAsText("due")).hasSize(2);

        script(page.remove());
        awaitCopied();
        assertThat(json("raftmq site status").path("standbySite").asText()).isEqualTo("a");

        script(page.remove());
        await(() -> json("raftmq cluster describe").findValuesAsText("alive").contains("false"));
        assertThat(cli(page.remove()).ok()).contains("removed site a");
        assertThat(cli("raftmq consume orders --count 4").ok().lines())
                .containsExactly("first", "second", "third", "uncopied");
        assertThat(page).isEmpty();
    }

    /** Without the active site it never becomes ready, so the script is not left to wait for that. */
    private void startStandbyAlone() throws Exception {
        Map<String, String> impatient = new HashMap<>(environment);
        impatient.put("RAFTMQ_START_SECONDS", "0");
        Script.run(impatient, "cluster", "restart", "2");
        await(() -> cli("raftmq site status").exit() == 0);
    }

    private void send(String body) {
        cli("raftmq produce orders --partition 0 " + body).ok();
    }

    private void awaitCopied() throws Exception {
        await(() -> {
            JsonNode status = json("raftmq site status");
            return status.path("copied").asInt() == status.path("partitions").size()
                    && status.path("copied").asInt() >= 2
                    && status.path("lagBytes").asLong(-1) == 0;
        });
    }

    /** The test's timeout bounds the wait. */
    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(200);
        }
    }

    private JsonNode json(String line) throws Exception {
        return new ObjectMapper().readTree(cli(line + " --json").ok());
    }

    private Runbook.Result cli(String line) {
        String options = "--bootstrap 127.0.0.1:%d,127.0.0.1:%d".formatted(base + 1, base + 2);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exit = RaftMqCli.run(out, err, line.replaceFirst("^raftmq", options).split(" ", -1));
        return new Runbook.Result(exit, out.toString(UTF_8), err.toString(UTF_8));
    }

    private String script(String line) throws Exception {
        String[] parts = line.replaceFirst("^deploy/", "").split(" ", 2);
        Script run = Script.run(environment, parts[0], parts[1].split(" ", -1));
        assertThat(run.exitCode()).as("%s: %s", line, run.output()).isZero();
        return run.output();
    }
}
