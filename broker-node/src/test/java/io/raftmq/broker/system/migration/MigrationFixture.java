package io.raftmq.broker.system.migration;

import static io.raftmq.broker.NodeInternals.apiOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.replica.runtime.Audience;
import io.raftmq.broker.replica.runtime.EarlyTrim;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.tool.migrate.Checkpoints;
import io.raftmq.broker.tool.migrate.FakeRocketMq;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.User;
import io.raftmq.client.cli.RaftMqCli;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A simulated RocketMQ and one node, shared by the tests of a class. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MigrationFixture {
    static final String ONCE = "mirror --until-caught-up";

    Path dir;
    GuardedGateway gateway;
    FakeRocketMq source;
    RaftMqClient client;
    Checkpoints checkpoints;

    record Run(int status, String out, String err) {
        String ok() {
            assertThat(status).as(out + err).isZero();
            return out;
        }

        void fails(int expected, String... parts) {
            assertThat(err).as(out).contains(parts);
            assertThat(status).isEqualTo(expected);
        }
    }

    Map<String, String> settings() {
        return Map.of("retention.check", "100ms", "grpc.port", "0");
    }

    /** Password hashing takes longer than most commands do. */
    boolean requiresLogin() {
        return false;
    }

    @BeforeAll
    void start(@TempDir Path temp) throws Exception {
        dir = temp;
        Map<String, String> settings = new HashMap<>(settings());
        settings.put("access", requiresLogin() ? "require" : "accept");
        gateway = new GuardedGateway(dir, List.of(GuardedGateway.KEY), settings);
        gateway.createUser("admin", true, User.Grants.NONE);
        client = gateway.connect("admin", GuardedGateway.PASSWORD);
        checkpoints = new Checkpoints(
                client.admin(), ClientOptions.builder(bootstrap()).build());

        source = new FakeRocketMq();
        Files.writeString(dir.resolve("secret"), FakeRocketMq.SECRET + "\n");
    }

    @AfterEach
    void clear() {
        source.clear();
        client.admin().listTopics().forEach(client.admin()::deleteTopic);
    }

    @AfterAll
    void stop() throws Exception {
        source.close();
        client.close();
        gateway.close();
    }

    /** The first of the page's commands that begins like this, without its source. */
    String runbook(String start) throws IOException {
        Path page = Path.of("docs/operations/migrate.md");
        return Files.readAllLines(Files.exists(page) ? page : Path.of("..").resolve(page)).stream()
                .filter(line -> line.matches(" {4}raftmq migrate " + start + ".*"))
                .map(line -> line.replace("    raftmq migrate ", "").replace(" --from namesrv1:9876", ""))
                .findFirst()
                .orElseThrow();
    }

    Run migrate(String line) {
        return cli(fromSource(line));
    }

    String fromSource(String line) {
        return line + " --from " + source.address() + " --access-key ops --secret-key-file " + dir.resolve("secret");
    }

    String[] arguments(String line) {
        return ("migrate " + line + " --bootstrap " + bootstrap()
                        + (requiresLogin() ? " --key-file " + dir.resolve("key") : ""))
                .split(" ");
    }

    Run cli(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = RaftMqCli.run(out, err, arguments(line));
        return new Run(status, out.toString(UTF_8), err.toString(UTF_8));
    }

    String bootstrap() {
        return "127.0.0.1:" + gateway.node.clientPort();
    }

    /** As a RocketMQ consumer gets it. */
    long offset(String group, String topic, int queue) throws IOException {
        try (RemotingProbe probe = gateway.probe("admin")) {
            var fields =
                    Map.of("consumerGroup", group, "topic", topic, "queueId", "" + queue, "setZeroIfNotFound", "false");
            return probe.ask(Command.request(14, fields)).number("offset");
        }
    }

    PartitionRuntime runtime(String topic) {
        return Objects.requireNonNull(gateway.node
                .view()
                .partitions()
                .get(apiOf(gateway.node).image().topic(topic).orElseThrow().group(0)));
    }

    Audience audience(String topic) {
        return Objects.requireNonNull(Audience.byTopic(apiOf(gateway.node).image())
                .get(runtime(topic).id().topicUid()));
    }

    void trimFirstPartition(String topic) throws Exception {
        Nodes.await("the early deletion", () -> {
            runtime(topic).trimEarly(new EarlyTrim(audience(topic), 0, Long.MAX_VALUE));
            return client.admin().message(new TopicPartition(topic, 0), 0).isEmpty();
        });
    }

    void send(String topic) {
        try (Producer producer = client.producer()) {
            producer.send(Message.builder(topic).body("direct").build());
        }
    }

    List<MessageView> read(String topic, int partition) {
        TopicPartition place = new TopicPartition(topic, partition);
        List<MessageView> messages = new ArrayList<>();
        try (PullConsumer consumer = client.pullConsumer(PullConsumerOptions.defaults())) {
            consumer.assign(List.of(place));
            consumer.seekToBeginning(place);
            long count = consumer.endOffset(place) - consumer.beginningOffset(place);
            while (messages.size() < count) {
                messages.addAll(consumer.poll(Duration.ofSeconds(1)));
            }
        }
        return messages;
    }

    List<String> bodies(String topic, int partition) {
        return read(topic, partition).stream().map(MessageView::bodyAsString).toList();
    }

    List<String> numbers(long from, long to) {
        return LongStream.range(from, to).mapToObj(Long::toString).toList();
    }
}
