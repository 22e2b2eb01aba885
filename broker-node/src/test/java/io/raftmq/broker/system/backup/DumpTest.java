package io.raftmq.broker.system.backup;

import static io.raftmq.broker.NodeInternals.apiOf;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.Main;
import io.raftmq.broker.fixture.Jvms;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.PageCommands;
import io.raftmq.broker.fixture.StoredEntry;
import io.raftmq.broker.tool.dump.DumpCommand;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.raft.RaftStoreOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Dumps copies of one node's directory, in which the messages of "orders" are spread over three segments. */
@Tag("cluster")
class DumpTest {
    private static final int ORDERS = 40;
    private static final ObjectMapper JSON = new ObjectMapper();

    private static Path stopped;

    /** As after a crash between two flushes of the state: five more orders than its state knows. */
    private static Path crashed;

    private static Result whileRunning;
    private static List<JsonNode> consumed;

    @TempDir
    Path dir;

    private record Result(int status, List<JsonNode> lines, String err) {
        List<JsonNode> of(String type) {
            return lines.stream()
                    .filter(line -> line.path("type").asText().equals(type))
                    .toList();
        }

        List<String> values(String type, String key) {
            return of(type).stream().map(line -> line.path(key).asText()).toList();
        }
    }

    @BeforeAll
    static void write(@TempDir Path shared) throws Exception {
        stopped = shared.resolve("stopped");
        crashed = shared.resolve("crashed");
        var config = Nodes.config(
                1,
                stopped,
                Map.of(
                        "http.port",
                        "-1",
                        "log.spare.bytes",
                        "0",
                        "retention.check",
                        "1h",
                        "client.port",
                        "" + Nodes.freePort()));
        try (BrokerNode node = Nodes.start(config);
                RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + node.clientPort())) {
            client.admin().createTopic("orders", 1, TopicSettings.defaults());
            client.admin().createTopic("bulk", 2, TopicSettings.defaults());
            send(client, 0, ORDERS - 5);
            try (var producer = client.transactionProducer(
                    TransactionProducerOptions.builder("shop").topic("orders").build(),
                    check -> TransactionDecision.UNKNOWN)) {
                producer.begin(
                        List.of(Message.builder("orders").body("undecided").build()));
            }
            settle(client, false);
            client.admin().createTopic("keyed", 1, TopicSettings.defaults());
            PackedBatches.send(client, "keyed");
        }
        Path earlierState = copy(stopped.resolve("store/state"), shared.resolve("earlier"));
        try (BrokerNode node = Nodes.start(config);
                RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + node.clientPort())) {
            send(client, ORDERS - 5, ORDERS);
            try (Producer producer = client.producer()) {
                producer.send(Message.builder("orders")
                        .body("later")
                        .delay(Duration.ofHours(1))
                        .build());
            }
            settle(client, true);
            PackedBatches.send(client, "keyed");

            whileRunning = dump(stopped);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            RaftMqCli.run(
                    out,
                    System.err,
                    ("-b 127.0.0.1:" + node.clientPort() + " consume orders --offset 0 --json --count " + ORDERS)
                            .split(" "));
            consumed = parse(out);
        }
        Path state = copy(stopped, crashed).resolve("store/state");
        Files.move(state, shared.resolve("later"));
        Files.move(earlierState, state);
    }

    private static void send(RaftMqClient client, int from, int to) {
        byte[] filler = new byte[1 << 20];
        new Random(1).nextBytes(filler);
        try (Producer producer = client.producer()) {
            for (int i = from; i < to; i++) {
                producer.send(Message.builder("orders")
                        .body(order(i))
                        .tag("paid")
                        .key("k" + i)
                        .property("note", "é\u001b\n")
                        .build());
                producer.send(Message.builder("bulk").body(filler).build());
            }
        }
    }

    private static void settle(RaftMqClient client, boolean reject) throws Exception {
        try (SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("billing")
                .subscribe("orders")
                .startFrom(StartFrom.earliest())
                .build())) {
            List<MessageView> received = new ArrayList<>();
            Nodes.await(
                    "a message",
                    () -> received.addAll(consumer.receive(1, Duration.ofHours(1), Duration.ofSeconds(1))));
            if (reject) {
                consumer.reject(received.get(0), "no stock");
            } else {
                consumer.ack(received.get(0));
            }
        }
    }

    private static String order(int number) {
        return "order number " + number + ".";
    }

    private static List<String> orders() {
        return IntStream.range(0, ORDERS).mapToObj(DumpTest::order).toList();
    }

    @Test
    void messagesLookAsInConsumeAndNothingInTheDirectoryChanges() throws Exception {
        Path data = copy(stopped, dir.resolve("data"));
        Map<String, String> before = fingerprint(data);
        Result writable = dump(data, "--topic", "orders");
        assertThat(fingerprint(data)).isEqualTo(before);
        for (Path file : walk(stopped)) {
            assertThat(Files.isDirectory(file) || Files.mismatch(file, data.resolve(stopped.relativize(file))) < 0)
                    .as("%s", file)
                    .isTrue();
        }
        walk(data).forEach(file -> file.toFile().setWritable(false, false));
        try {
            assertThat(dump(data, "--topic", "orders", "--temp-dir", dir.toString()))
                    .isEqualTo(writable);
        } finally {
            walk(data).forEach(file -> file.toFile().setWritable(true));
        }
        assertThat(dir.toFile().list()).containsExactly("data");

        assertThat(writable.status()).as(writable.err()).isZero();
        assertThat(writable.lines()).allMatch(line -> line.path("committed").asBoolean());
        assertThat(writable.of("message").stream().map(line ->
                        (JsonNode) line.<ObjectNode>deepCopy().remove(List.of("type", "committed", "topicUid"))))
                .hasSize(ORDERS)
                .isEqualTo(consumed);
        assertThat(writable.values("timer", "body")).containsExactly("later");
        assertThat(writable.values("transaction", "producerGroup")).containsExactly("shop");
        assertThat(writable.values("dead-letter", "body")).containsExactly(order(1));
        assertThat(writable.values("group", "offset")).containsExactly("2");
    }

    @Test
    void entriesBehindTheSavedStateAreMarked() throws Exception {
        Map<String, String> before = fingerprint(crashed);
        Result result = dump(crashed, "--topic", "orders");
        assertThat(fingerprint(crashed)).isEqualTo(before);
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.values("message", "body")).isEqualTo(orders());
        assertThat(result.values("message", "committed").subList(0, ORDERS - 5)).containsOnly("true");
        assertThat(result.values("message", "committed").subList(ORDERS - 5, ORDERS))
                .containsOnly("false");
        assertThat(result.values("timer", "committed")).containsExactly("false");
        assertThat(result.values("dead-letter", "committed")).containsExactly("false");
        assertThat(result.of("group"))
                .extracting(line -> line.get("offset") + " " + line.get("committed"))
                .containsExactly("1 true", "2 false");

        Result packed = dump(crashed, "--topic", "keyed");
        assertThat(packed.status()).as(packed.err()).isZero();
        assertThat(packed.values("message", "committed"))
                .as("packed key rows in the state, and more in the log")
                .hasSize(2 * PackedBatches.SIZE)
                .startsWith("true")
                .endsWith("false");
    }

    @Test
    void theRunbooksCommandsWork() throws Exception {
        List<List<String>> commands = PageCommands.of("dump.md", "dump", Map.of("/var/lib/raftmq", stopped.toString()));
        assertThat(commands).hasSize(4);
        // The whole directory, with less heap than it has messages.
        Path output = dir.resolve("node.jsonl");
        Process process = Jvms.start(
                output,
                List.of("-Xmx32m", "-XX:+UseSerialGC"),
                Main.class,
                commands.get(0).toArray(String[]::new));
        assertThat(process.waitFor()).isZero();
        try (Stream<String> lines = Files.lines(output)) {
            assertThat(lines.filter(line -> line.startsWith("{\"type\":\"message\""))
                            .count())
                    .isEqualTo(2 * ORDERS + 2 * PackedBatches.SIZE);
        }
        assertThat(run(commands.get(1)).values("message", "body")).isEqualTo(orders().subList(10, 20));
        assertThat(run(commands.get(2)).lines())
                .extracting(line -> line.path("type").asText())
                .containsExactly("timer", "transaction", "dead-letter");
        assertThat(run(commands.get(3)).lines())
                .extracting(line -> line.path("group").asText())
                .containsExactly("billing");
    }

    @Test
    void whatAGroupIsOwedBehindRetentionIsPrintedOnce() throws Exception {
        Path data = dir.resolve("data");
        GroupId id;
        try (BrokerNode node = Nodes.start(Nodes.config(1, data, Map.of("retention.check", "1s")));
                Orders orders = Orders.at(node)) {
            orders.create("owed", 4);
            id = apiOf(node).image().topic("owed").orElseThrow().group(0);
            try (SimpleConsumer billing = orders.consumer("billing", "owed");
                    SimpleConsumer audit = orders.consumer("audit", "owed")) {
                Orders.lease(audit, 1);
                List<MessageView> leased = Orders.lease(billing, 4);
                billing.retry(leased.get(0), Duration.ofHours(1));
                billing.ack(leased.get(1));
                billing.reject(leased.get(2), "no stock");
            }
            Orders.command(node, 0, "topic alter owed --retention 1s");
            try (var pull = orders.client().pullConsumer(PullConsumerOptions.defaults())) {
                Nodes.await("retention", () -> pull.beginningOffset(new TopicPartition("owed", 0)) == 4);
            }
            Orders.command(node, 0, "dlq resend billing --all");
        }
        // A state check or a membership change leaves an empty entry.
        try (CommitLog log = CommitLog.open(
                RaftStoreOptions.of(data.resolve("store"), "test", new PeerAddress("127.0.0.1", 1, 0))
                        .commitLog()
                        .withSegments(16 << 20, 1 << 20),
                (what, cause) -> {
                    throw new AssertionError(what, cause);
                })) {
            long last = log.group(id).lastIndex();
            log.group(id)
                    .append(
                            List.of(new LogRecord(
                                    LogRecord.Kind.DATA, last + 1, log.group(id).term(last), ByteBuffer.allocate(0))),
                            true);
        }

        Result result = dump(data);
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.values("message", "body")).flatMap(Orders::numbersIn).containsExactly(0, 2, 3);
        assertThat(result.of("message").get(0).path("owedTo"))
                .map(JsonNode::asText)
                .containsExactly("audit", "billing");
        assertThat(dump(data, "--from-offset", "1", "--to-offset", "2").values("message", "offset"))
                .containsExactly("2");
        assertThat(dump(data, "--partition", "0,1").status()).isOne();
        flip(data, "owed#3.");
        assertThat(dump(data).err()).contains("offsets 3 to 3 are missing");
    }

    @Test
    void anOutputFileDoesNotFillTheNodesDisk() throws Exception {
        Path file = dir.resolve("node.jsonl");
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (OutputStream out = Files.newOutputStream(file)) {
            assertThat(new CommandLine(new DumpCommand(out, err, file))
                            .execute("--dir", stopped.toString(), "--topic", "bulk", "--max-disk-percent", "0"))
                    .isOne();
        }
        assertThat(err.toString(UTF_8)).containsPattern("needs at least \\d+ more bytes, .* has room for \\d+");
        assertThat(file).isEmptyFile();
    }

    @Test
    void timesSelectByStoreTime() throws Exception {
        String time = consumed.get(ORDERS - 5).path("storeTime").asText();
        assertThat(dump(stopped, "--topic", "orders", "--since", time).values("message", "body"))
                .isEqualTo(orders().subList(ORDERS - 5, ORDERS));
        assertThat(dump(stopped, "--topic", "orders", "--until", time).values("message", "body"))
                .isEqualTo(orders().subList(0, ORDERS - 5));
    }

    @Test
    void flippedBytesCostOnlyTheirMessages() throws Exception {
        Path data = copy(stopped, dir.resolve("data"));
        flip(data, order(3));
        StoredEntry.inPartition(data, order(20)).loseHeader();
        // Both copies of a header: the index file has the salt too.
        try (RandomAccessFile file = new RandomAccessFile(segments(data).get(0).toFile(), "rw")) {
            file.write(new byte[1024]);
        }
        Result result = dump(data, "--topic", "orders");
        assertThat(result.status()).isOne();
        assertThat(result.err())
                .contains(
                        "topic orders partition 0: offsets 3 to 3 are",
                        "offsets 20 to 20 are",
                        "is corrupt between bytes");
        assertThat(result.values("message", "offset"))
                .hasSize(ORDERS - 2)
                .doesNotContain("3", "20")
                .endsWith("39");
    }

    @Test
    void truncatedAndMissingSegmentsAreReported() throws Exception {
        Path data = copy(stopped, dir.resolve("data"));
        List<Path> segments = segments(data);
        try (RandomAccessFile file = new RandomAccessFile(segments.get(0).toFile(), "rw")) {
            file.setLength(Files.readString(segments.get(0), ISO_8859_1).indexOf(order(5)));
        }
        String last = Files.readString(segments.get(2), ISO_8859_1);
        int firstOfLast = Pattern.compile("order number (\\d+)\\.")
                .matcher(last)
                .results()
                .mapToInt(found -> Integer.parseInt(found.group(1)))
                .min()
                .orElseThrow();
        Files.delete(segments.get(1));
        Result result = dump(data, "--topic", "orders", "--json");
        assertThat(result.status()).isOne();
        assertThat(result.err())
                .contains(
                        "{\"error\":\"GAP\"",
                        "is truncated",
                        segments.get(1).getFileName() + " is missing",
                        "offsets 5 to " + (firstOfLast - 1));
        assertThat(result.values("message", "body"))
                .isEqualTo(Stream.concat(
                                orders().stream().limit(5), orders().stream().skip(firstOfLast))
                        .toList());
    }

    @Test
    void withoutItsStateAPartitionIsRebuiltOrSalvaged() throws Exception {
        Path data = copy(stopped, dir.resolve("data"));
        for (Path file : walk(data.resolve("store/state"))) {
            if (file.toString().endsWith(".sst")) {
                Files.write(file, new byte[100]);
            }
        }
        Result rebuilt = dump(data, "--topic", "orders");
        assertThat(rebuilt.status()).isOne();
        assertThat(rebuilt.values("message", "id"))
                .isEqualTo(
                        consumed.stream().map(line -> line.path("id").asText()).toList());
        assertThat(rebuilt.values("message", "committed")).containsOnly("false");
        assertThat(rebuilt.values("dead-letter", "note")).containsExactly("no stock");

        Files.delete(data.resolve("store/state/CURRENT"));
        flip(data, order(30));
        Result salvaged = dump(data, "--topic", "orders");
        assertThat(salvaged.err()).contains("cannot be opened", "cannot be replayed from entry");
        assertThat(salvaged.values("message", "body"))
                .isEqualTo(orders().stream()
                        .filter(body -> !body.equals(order(30)))
                        .toList());
        assertThat(salvaged.values("message", "offset").subList(29, 31)).containsExactly("29", "null");
        assertThat(salvaged.values("timer", "salvaged")).containsExactly("true");
    }

    @Test
    void whatCannotBeDumpedIsRefused() throws Exception {
        assertThat(whileRunning.status()).isEqualTo(3);
        assertThat(whileRunning.err()).contains("in use by a running node");
        assertThat(whileRunning.lines()).isEmpty();
        assertThat(dump(dir).status()).isEqualTo(3);
        assertThat(dir).isEmptyDirectory();
        assertThat(dump(stopped, "--temp-dir", stopped.toString()).status()).isEqualTo(2);
        assertThat(dump(stopped, "--from-offset", "5", "--to-offset", "4").status())
                .isEqualTo(2);
        assertThat(dump(stopped, "--since", "soon").status()).isEqualTo(2);
        assertThat(dump(stopped, "--topic-uid", "987654").status()).isEqualTo(1);
        assertThat(dump(stopped, "--topic", "odrers").err()).contains("no selected partition of a topic named odrers");
    }

    private static Result dump(Path data, String... options) throws IOException {
        return run(Stream.concat(Stream.of("dump", "--dir", data.toString()), Stream.of(options))
                .toList());
    }

    private static Result run(List<String> words) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = new CommandLine(new DumpCommand(out, err))
                .setErr(new PrintWriter(OutputStream.nullOutputStream(), true, UTF_8))
                .execute(words.stream().skip(1).toArray(String[]::new));
        return new Result(status, parse(out), err.toString(UTF_8));
    }

    private static List<JsonNode> parse(ByteArrayOutputStream out) throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : out.toString(UTF_8).lines().toList()) {
            lines.add(JSON.readTree(line));
        }
        return lines;
    }

    private static List<Path> walk(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.sorted().toList();
        }
    }

    private static Path copy(Path from, Path to) throws IOException {
        for (Path file : walk(from)) {
            Files.copy(file, to.resolve(from.relativize(file)));
        }
        return to;
    }

    private static Map<String, String> fingerprint(Path directory) throws IOException {
        Map<String, String> files = new TreeMap<>();
        for (Path file : walk(directory)) {
            CRC32C crc = new CRC32C();
            crc.update(Files.isDirectory(file) ? new byte[0] : Files.readAllBytes(file));
            files.put(file.toString(), crc.getValue() + " " + Files.getLastModifiedTime(file));
        }
        return files;
    }

    private static List<Path> segments(Path data) throws IOException {
        return walk(data.resolve("store/log")).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    private static void flip(Path data, String text) throws IOException {
        StoredEntry.inPartition(data, text).flipBit();
    }
}
