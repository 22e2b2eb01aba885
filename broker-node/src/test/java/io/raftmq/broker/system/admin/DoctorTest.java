package io.raftmq.broker.system.admin;

import static io.raftmq.broker.NodeInternals.apiOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.PageCommands;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.monitor.log.LogLines;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.meta.record.FeatureLevel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** {@code raftmq doctor} on three nodes that require a login, while they are stopped one by one. */
@Tag("cluster")
class DoctorTest {
    private static final String PASSWORD = "planted-password-4711";
    private static final String SIGNING_SECRET = "planted-signing-secret-4712";
    private static final String BODY = "planted-body-4713";

    /** These depend on the machine that runs the test. */
    private static final Set<String> OF_THE_MACHINE = Set.of("disk-space", "fsync", "file-limit");

    @TempDir
    Path dir;

    private final Logger rootLogger = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final LogLines logLines = new LogLines();
    private Level levelBefore;
    private String bootstrap;

    private record Result(int status, String out) {}

    /** Adds the node's own appender, since the tests' class path may have another logging configuration. It prints nothing. */
    @BeforeEach
    void keepLogLines() {
        PatternLayoutEncoder nothing = new PatternLayoutEncoder();
        nothing.setContext(rootLogger.getLoggerContext());
        nothing.setPattern("%nopex");
        nothing.start();
        logLines.setContext(rootLogger.getLoggerContext());
        logLines.setEncoder(nothing);
        logLines.start();
        rootLogger.addAppender(logLines);
        levelBefore = rootLogger.getLevel();
        rootLogger.setLevel(Level.INFO);
    }

    @AfterEach
    void restoreLogging() {
        rootLogger.setLevel(levelBefore);
        rootLogger.detachAppender(logLines);
    }

    @Test
    void findsWhatIsWrongAndKeepsSecretsOutOfTheArchive() throws Exception {
        Map<String, String> settings = GuardedGateway.settings(dir, List.of(GuardedGateway.KEY));
        settings.keySet().removeIf(key -> key.startsWith("rocketmq."));
        settings.putAll(Map.of("http.port", "-1", "shutdown.transfer", "500ms"));
        Files.setPosixFilePermissions(
                Files.writeString(dir.resolve("password"), PASSWORD), PosixFilePermissions.fromString("rw-------"));
        try (TestCluster cluster = new TestCluster(dir, 3, settings)) {
            bootstrap = "127.0.0.1:" + cluster.node(1).clientPort();
            Nodes.await(
                    "signing secrets",
                    () -> apiOf(cluster.node(1)).image().featureLevel() >= FeatureLevel.SIGNING_SECRETS);
            plant();
            awaitChecks("boss");
            runTheRunbook();
            awaitChecks("watcher");
            awaitChecks("sender", "WARNING not-checked");
            assertThat(bundle("watcher", "observer.zip"))
                    .containsKeys("node-1/statistics.txt", "missing.txt")
                    .doesNotContainKey("node-1/log.txt");

            checkStops(cluster);
            cluster.stop(3);
            assertThat(awaitChecks("boss", "WARNING node-down", "WARNING metadata-quorum", "WARNING under-replicated")
                            .status())
                    .isIn(4, 5);

            cluster.stop(2);
            assertThat(awaitChecks(
                                    "boss",
                                    "WARNING node-down",
                                    "WARNING not-checked",
                                    "CRITICAL metadata-quorum",
                                    "CRITICAL partition-quorum")
                            .out())
                    .contains("--key-file");
            Result lost = awaitChecks(
                    ClusterKey.USER, "WARNING node-down", "CRITICAL metadata-quorum", "CRITICAL partition-quorum");
            assertThat(lost.status()).isEqualTo(5);
            assertThat(lost.out()).contains("orders/0", "1 of 3 voters");
            Map<String, String> files = bundle(ClusterKey.USER, "lost.zip");
            assertThat(files).containsKeys("node-1/threads.txt", "node-1/settings.txt");
            assertThat(files.get("missing.txt")).contains("node-2: ", "node-3: ");
        }
        assertThat(run(
                                "boss",
                                List.of(
                                        "doctor",
                                        "--timeout",
                                        "200ms",
                                        "--bundle",
                                        dir.resolve("none.zip").toString()))
                        .status())
                .isEqualTo(3);
        assertThat(dir.resolve("none.zip")).doesNotExist();
    }

    private void plant() throws Exception {
        try (RaftMqClient client = RaftMqClient.connect(ClientOptions.builder(bootstrap)
                        .credentials(ClusterKey.USER, GuardedGateway.KEY.toCharArray())
                        .build());
                Producer producer = client.producer()) {
            client.admin()
                    .createUser(
                            new User("boss", true, User.Grants.NONE),
                            PASSWORD.toCharArray(),
                            SIGNING_SECRET.toCharArray());
            client.admin()
                    .createUser(new User("watcher", false, User.Grants.NONE, false, true), PASSWORD.toCharArray());
            client.admin().createUser(new User("sender", false, User.Grants.NONE), PASSWORD.toCharArray());
            client.admin().createTopic("orders", 1, TopicSettings.defaults());
            producer.send(Message.builder("orders")
                    .body(BODY)
                    .key(BODY)
                    .property("p", BODY)
                    .build());
            try (SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("billing")
                    .subscribe("orders")
                    .startFrom(StartFrom.earliest())
                    .build())) {
                List<MessageView> received = new ArrayList<>();
                Nodes.await(
                        "the message",
                        () -> received.addAll(consumer.receive(1, Duration.ofHours(1), Duration.ofSeconds(1))));
                consumer.reject(received.get(0), "cannot parse " + BODY);
            }
        }
        assertThat(run(PASSWORD, List.of("doctor")).status())
                .as("the password in place of the name")
                .isOne();
    }

    private void runTheRunbook() throws IOException {
        Path archive = dir.resolve("support.zip");
        List<List<String>> commands = PageCommands.of("doctor.md", "doctor", Map.of("support.zip", archive.toString()));
        assertThat(commands).hasSize(3);
        for (List<String> command : commands) {
            Result result = run("boss", command);
            assertThat(result.out()).containsAnyOf("Nodes responding: 3 of 3", "\"respondingNodes\":3");
            assertThat(result.status())
                    .isEqualTo(
                            result.out().contains("CRITICAL") ? 5 : result.out().contains("WARNING") ? 4 : 0);
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(archive)))
                .isEqualTo("rw-------");
        assertThat(run("boss", commands.get(2)).out()).contains("already exists");

        Map<String, String> files = read(archive);
        assertThat(files).doesNotContainKey("missing.txt");
        assertThat(files.get("cluster.txt")).contains("orders");
        assertThat(files.get("groups.txt")).contains("billing");
        for (String node : List.of("node-1/", "node-2/", "node-3/")) {
            assertThat(files.get(node + "statistics.txt")).contains("log_writes:");
            assertThat(files.get(node + "settings.txt")).contains("access.key-file", "500ms");
            assertThat(files.get(node + "metrics.txt")).contains("raftmq_log_write_seconds");
            assertThat(files.get(node + "threads.txt")).contains("\"diagnostics\" RUNNABLE");
            assertThat(files.get(node + "log.txt")).contains("audit: ALTER_USER", "login as");
        }
    }

    private void checkStops(TestCluster cluster) throws Exception {
        List<String> check = List.of("node", "check-stop", "2");
        assertThat(run("watcher", List.of("node", "check-stop", "2", "--wait", "1m")))
                .isEqualTo(new Result(0, "node 2 may stop\n"));
        assertThat(run("sender", check).status()).isEqualTo(1);

        cluster.node(3).view().server().serving().leave();
        Result refused = new Result(
                5,
                "node 2 must not stop now\n  no quorum would remain for the metadata, orders/0\n  node 3 is stopping\n");
        Nodes.await("a refusal", () -> run("watcher", check).equals(refused));
    }

    private Result awaitChecks(String user, String... expected) throws Exception {
        Result[] last = new Result[1];
        try {
            Nodes.await("the findings " + List.of(expected), () -> {
                last[0] = run(user, List.of("doctor", "--json"));
                JsonNode json = new ObjectMapper().readTree(last[0].out());
                Set<String> found = new TreeSet<>();
                json.path("findings").forEach(finding -> {
                    if (!OF_THE_MACHINE.contains(finding.path("check").asText())) {
                        found.add(finding.path("severity").asText() + " "
                                + finding.path("check").asText());
                    }
                });
                return json.has("findings") && found.equals(Set.of(expected));
            });
        } catch (AssertionError e) {
            throw new AssertionError(last[0].out(), e);
        }
        return last[0];
    }

    private Map<String, String> bundle(String user, String name) throws IOException {
        run(user, List.of("doctor", "--bundle", dir.resolve(name).toString()));
        return read(dir.resolve(name));
    }

    /** Fails if any file has a planted text. */
    private static Map<String, String> read(Path archive) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new String(zip.readAllBytes(), UTF_8));
            }
        }
        for (String planted : List.of(PASSWORD, SIGNING_SECRET, GuardedGateway.KEY, BODY)) {
            byte[] bytes = planted.getBytes(UTF_8);
            files.forEach((name, text) -> assertThat(text)
                    .as(name)
                    .doesNotContain(
                            planted,
                            Base64.getEncoder().withoutPadding().encodeToString(bytes),
                            HexFormat.of().formatHex(bytes)));
        }
        return files;
    }

    private Result run(String user, List<String> command) {
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of("-b", bootstrap));
        words.addAll(
                user.equals(ClusterKey.USER)
                        ? List.of("--key-file", dir.resolve("key").toString())
                        : List.of(
                                "--user",
                                user,
                                "--password-file",
                                dir.resolve("password").toString()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int status = RaftMqCli.run(out, out, words.toArray(String[]::new));
        return new Result(status, out.toString(UTF_8));
    }
}
