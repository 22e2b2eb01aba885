package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.admin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.client.GroupSettings;
import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.ClientEnvironment;
import io.raftmq.rocketmq.GuardedBroker;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs npm's rocketmq-client-nodejs and ali-ons, in processes of their own. The tests themselves are in this module's directory nodejs. */
@Tag("realtime")
class NodeJsClientTest {
    private static final Path TESTS = Path.of("nodejs").toAbsolutePath();
    private static final Path MANUAL = Path.of(System.getProperty("raftmq.deploy"), "..", "docs", "grpc.md");

    /** Keeps the shared cluster running. */
    @AutoClose
    private final Fixture fixture = new Fixture();

    @TempDir
    Path directory;

    @BeforeAll
    static void needsTheClient() {
        assumeTrue(
                Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(each -> Files.isExecutable(Path.of(each, "node"))),
                "Node.js is not installed");
        assumeTrue(
                Files.isDirectory(TESTS.resolve("node_modules/rocketmq-client-nodejs")),
                "rocketmq-client-nodejs is not installed; run npm ci in " + TESTS);
    }

    @Test
    void everyFeatureWorks() throws Exception {
        for (String name : List.of(
                "fields",
                "filters",
                "invisible",
                "first",
                "second",
                "timed",
                "priority",
                "transactions",
                "dead",
                "refused")) {
            admin().createTopic("nodejs_" + name, 1, TopicSettings.defaults());
        }
        admin().createTopic("nodejs_shared", 3, TopicSettings.defaults());
        admin().createTopic("nodejs_fifo", 2, TopicSettings.defaults());
        GroupSettings quickRetries =
                GroupSettings.unchanged().withMaxAttempts(3).withRetry(RetryPolicy.fixed(Duration.ofMillis(200)));
        admin().alterGroup("nodejs_fifo", quickRetries);
        admin().alterGroup("nodejs_dead", quickRetries);
        admin().createTopic("nodejs_lite", 2, TopicSettings.defaults().withReplicationFactor(1));
        admin().setLiteTopics("nodejs_lite", true);
        admin().alterGroup("nodejs_lite", quickRetries);
        admin().alterLiteSettings(
                        "nodejs_lite", LiteGroupSettings.boundTo("nodejs_lite").withExclusive(true));

        String output = node(
                Map.of(
                        "RAFTMQ_GRPC_ENDPOINTS",
                        String.join(";", Fixture.broker().values("grpc"))),
                "--test-reporter=tap",
                TESTS.resolve("features.js").toString());

        assertThat(output).containsPattern("# pass [1-9]").contains("# fail 0", "# cancelled 0");
        for (String name : List.of("nodejs_fields", "nodejs_invisible", "nodejs_shared", "nodejs_fifo")) {
            assertThat(admin().groupProgress(name, name))
                    .as("the acks of %s", name)
                    .isNotEmpty()
                    .allMatch(each -> each.lag() == 0);
        }
    }

    @Test
    void theClassicClientWorks() throws Exception {
        admin().createTopic("ons_jobs", 2, TopicSettings.defaults());
        admin().createTopic("ons_news", 1, TopicSettings.defaults());
        admin().createTopic("%DEAD%ons_workers", 1, TopicSettings.defaults());

        assertThat(node(
                        Map.of("RAFTMQ_NAME_SERVERS", Fixture.broker().nameServers()),
                        TESTS.resolve("classic.js").toString()))
                .contains("all passed");
    }

    @Test
    void tlsAndSignaturesWork() throws Exception {
        String secret = "the-secret-of-the-shop";
        try (Broker broker = GuardedBroker.start("grpc-guard", directory)) {
            broker.raftmq(
                    "user",
                    "create",
                    "shop",
                    "--send=nodejs_*,prod%*",
                    "--receive=nodejs_*,prod%*",
                    "--group=nodejs_*,prod%*",
                    "--signing-secret-file",
                    Files.writeString(directory.resolve("secret"), secret).toString());
            broker.raftmq("topic", "create", "nodejs_secure", "--partitions=1");
            broker.raftmq("topic", "create", "prod%nodejs_secure", "--partitions=1");
            broker.raftmq("config", "set", "rocketmq.namespaces=true");

            // The client sends its address as the TLS server name, and Node.js refuses an IP address there.
            String endpoint = broker.values("grpc").get(0).replace("127.0.0.1", "localhost");
            String output = node(
                    Map.of(
                            "RAFTMQ_GRPC_ENDPOINTS", endpoint,
                            "RAFTMQ_SIGNING_SECRET", secret,
                            "NODE_EXTRA_CA_CERTS", directory.resolve("node.pem").toString()),
                    "--test-reporter=tap",
                    TESTS.resolve("secure.js").toString());

            assertThat(output).contains("# pass 2", "# fail 0");
        }
    }

    @Test
    void theManualsExampleRuns() throws Exception {
        Matcher example = Pattern.compile("```js\n(.*?)```", Pattern.DOTALL).matcher(Files.readString(MANUAL));
        assertThat(example.find()).as("an example in %s", MANUAL).isTrue();
        Path script = Files.writeString(directory.resolve("hello.js"), example.group(1));

        assertThat(node(
                        Map.of(),
                        script.toString(),
                        Fixture.broker().values("grpc").get(0)))
                .isEqualTo("hello\n");
    }

    /** Returns the output of a process that has succeeded. */
    private String node(Map<String, String> environment, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("node", "--no-deprecation"));
        command.addAll(List.of(arguments));
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        // Nothing is inherited, since the client would obey proxy settings. Its default log is below the home
        // directory.
        builder.environment().clear();
        builder.environment().put("HOME", ClientEnvironment.PROPERTIES.get("user.home"));
        builder.environment().put("NODE_PATH", TESTS.resolve("node_modules").toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            boolean succeeded = process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0;
            String text = Files.readString(output);
            assertThat(succeeded).as("%s printed:%n%s", command, text).isTrue();
            return text;
        } finally {
            process.destroyForcibly();
        }
    }
}
