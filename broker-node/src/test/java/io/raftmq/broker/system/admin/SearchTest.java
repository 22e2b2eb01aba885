package io.raftmq.broker.system.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.broker.gateway.grpc.codec.Handle;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.client.Compression;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.client.wire.ids.MessageIds;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.ids.ShortOffsetId;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searching and copying messages with the command line, the HTTP API and the console. */
@Tag("cluster")
class SearchTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static GuardedGateway gateway;
    private static RaftMqClient client;
    private static Producer producer;
    private static RestClient api;

    @TempDir
    static Path dir;

    private record Printed(int exit, String out, String err) {}

    @BeforeAll
    static void start() throws Exception {
        gateway = new GuardedGateway(dir, List.of(GuardedGateway.KEY), Map.of());
        gateway.createUser("boss", true, User.Grants.NONE);
        gateway.createUser("shop", false, new User.Grants(List.of("outbox"), List.of("orders"), List.of()));
        client = gateway.connect("boss", GuardedGateway.PASSWORD);
        producer = client.producer();
        for (String topic : List.of("orders", "outbox", "secret", "steps", "source", "copy", "large", "lazy")) {
            client.admin().createTopic(topic, 2, TopicSettings.defaults());
            for (int partition = 0; partition < 2; partition++) {
                assertThat(client.admin().message(new TopicPartition(topic, partition), 0))
                        .isEmpty();
            }
        }
        api = new RestClient(gateway.node.httpPort());
    }

    @AfterAll
    static void stop() {
        client.close();
        gateway.close();
    }

    @Test
    void aCompressedClassicMessageIsFoundByItsIdsAndItsBody() throws Exception {
        String msgId = "7F0000013A9C18B4AAC25C1D0F2E0001";
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (var zlib = new DeflaterOutputStream(body)) {
            zlib.write(("x".repeat(5_000) + "订单-123").getBytes(UTF_8));
        }
        Command send = new RemotingRequests("orders", "g", "c", 0).of(10, "sysFlag", "1");
        Map<String, String> fields = new HashMap<>(send.fields());
        fields.put("properties", "UNIQ_KEY\1" + msgId + "\2");
        String offsetId;
        try (RemotingProbe probe = gateway.probe("boss")) {
            offsetId = probe.ask(send.withFields(fields).withBody(body.toByteArray()))
                    .fields()
                    .get("msgId");
        }
        List<String> stored = find("topic=orders&bodyContains=" + URLEncoder.encode("x订单-123", UTF_8));
        assertThat(stored).hasSize(1);
        for (String id : List.of(msgId, offsetId, msgId.toLowerCase(Locale.ROOT), offsetId.toLowerCase(Locale.ROOT))) {
            assertThat(find("id=" + id + "+")).isEqualTo(stored);
            assertThat(find("topic=orders&id=" + id)).isEqualTo(stored);
            assertThat(api.call("boss", "GET /messages/" + id, "").text("/id")).isEqualTo(stored.get(0));
            assertThat(page("boss", "/messages?id=" + id)).contains("data-row=\"" + stored.get(0));
        }
        assertThat(cli("message trace " + offsetId).out()).contains(stored.get(0));
        assertThat(api.call("boss", "GET /messages/" + "F".repeat(32), "").status())
                .isEqualTo(404);
    }

    @Test
    void idsThatNameAPlaceAreFound() throws Exception {
        MessageId first = send(Message.builder("orders").partition(1));
        MessageId second = send(Message.builder("orders").partition(1));
        long uid = first.topicUid();
        assertThat(find("id=" + MessageIds.ofPlace(uid, 1, first.offset()))).isEqualTo(texts(first));
        long shortened =
                ShortOffsetId.of(OffsetId.of(uid, 1, first.offset(), false)).number();
        assertThat(find("id=" + OffsetId.messageId(new byte[4], 10911, shortened) + ","
                        + OffsetId.messageId(
                                new byte[16],
                                10911,
                                OffsetId.of(uid, 1, second.offset(), false).pack())))
                .isEqualTo(texts(first, second));

        MessageId held = send(Message.builder("orders").partition(1).delay(Duration.ofDays(1)));
        String transaction = new Handle(Handle.Kind.TRANSACTION, uid, 1, held.offset(), 0).encode("orders");
        assertThat(find("id=" + transaction)).isEqualTo(texts(held));
        client.admin().cancelTimer(held);
        assertThat(cli("message get " + transaction).err()).contains(held + " is cancelled");

        MessageId dated = send(Message.builder("orders").uniqueId("2026-01-31"));
        assertThat(find("id=2026-01-31")).isEqualTo(texts(dated));
    }

    @Test
    void anIdOfSeveralMessagesSelectsNone() {
        String id = "AB".repeat(17);
        List<String> both = texts(
                send(Message.builder("orders").uniqueId(id)),
                send(Message.builder("secret").uniqueId(id)));
        assertThat(cli("message get " + id).err()).contains("several").contains(both);
    }

    @Test
    void aKeyIsFoundInAllTopicsThatTheUserMayRead() throws Exception {
        List<String> ids = Stream.of("orders", "outbox", "secret")
                .map(topic -> send(Message.builder(topic).key("k9").body("in " + topic))
                        .toString())
                .toList();
        assertThat(find("key=k9")).isEqualTo(ids);
        assertThat(page("shop", "/messages?key=k9"))
                .contains("in orders", "skipped topic outbox", "data-complete=\"false\"")
                .doesNotContain("in outbox", "secret");
        assertThat(api.call("shop", "GET /messages?bodyContains=in+", "").toString())
                .contains("in orders", "\"complete\":false")
                .doesNotContain("in outbox", "secret");
        for (String id : ids.subList(1, 3)) {
            assertThat(api.call("shop", "GET /messages?id=" + id, "").json().path("items"))
                    .isEmpty();
        }
        assertThat(api.call("shop", "GET /messages?topic=outbox", "").status()).isEqualTo(403);
    }

    @Test
    void aSearchResumesAfterAnyMessage() throws Exception {
        List<String> queued = new ArrayList<>();
        List<String> all = new ArrayList<>();
        for (int partition = 0; partition < 2; partition++) {
            Message message = Message.builder("steps")
                    .partition(partition)
                    .key("k")
                    .tag("t")
                    .body("aaab")
                    .build();
            all.addAll(texts(
                    send(message.toBuilder().delay(Duration.ofDays(1))),
                    send(message.toBuilder().delay(Duration.ofDays(1)))));
            List<String> ids = sendMany(message, 4);
            send(Message.builder("steps").partition(partition).body("aa"));
            queued.addAll(ids);
            all.addAll(ids);
        }
        assertThat(find("topic=steps&key=k&limit=1")).isEqualTo(all);
        assertThat(find("topic=steps&bodyContains=aab&limit=1&from=-1d")).isEqualTo(queued);
        assertThat(find("topic=steps&filter=t&limit=3")).isEqualTo(queued);
        assertThat(find("topic=steps&partition=1&offset=2&filter=t")).isEqualTo(queued.subList(6, 8));
        assertThat(find("topic=steps&offset=99")).isEmpty();

        Printed first = cli("message search steps --body aab -n 3");
        assertThat(first.exit()).isEqualTo(4);
        assertThat(first.out()).hasLineCount(3);
        String after = first.err().substring(first.err().indexOf("--after")).strip();
        Printed rest = cli("message search steps --body aab " + after);
        assertThat(rest.exit()).isZero();
        assertThat(rest.out()).hasLineCount(5);
        assertThat(rest.err()).contains("is complete: found=8 scanned=10");
        assertThat(cli("message search steps --body other " + after).exit()).isEqualTo(2);
    }

    @Test
    void aStepIsBoundedByDecompressedBytes() throws Exception {
        try (Producer compressing = client.producer(
                ProducerOptions.builder().compression(Compression.LZ4).build())) {
            for (int i = 0; i < 23; i++) {
                compressing.send(Message.builder("large")
                        .partition(0)
                        .body(new byte[3 << 20])
                        .build());
            }
        }
        MessageId last = send(Message.builder("large").partition(0).body("needle"));
        assertThat(page("boss", "/messages?topic=large&body=needle"))
                .contains("search-continue", "there may be more")
                .doesNotContain("data-row", "No retained message");
        assertThat(find("topic=large&bodyContains=needle")).isEqualTo(texts(last));
        assertThat(api.call("boss", "GET /messages?topic=large", "")
                        .json()
                        .path("items")
                        .size())
                .isLessThan(3);
    }

    @Test
    void anIteratorOfFindReadsPagesOnDemand() {
        Message message = Message.builder("lazy").partition(0).key("k").build();
        sendMany(message, 250);
        Iterator<MessageView> found =
                client.admin().find(MessageQuery.byKey("lazy", "k")).iterator();
        assertThat(found.next().offset()).isZero();
        producer.send(message);
        assertThat(found).toIterable().hasSize(250);
    }

    @Test
    void consumedJsonIsProducedWithoutLoss() throws Exception {
        send(Message.builder("source")
                .partition(0)
                .body(new byte[] {-1, 0, '\n'})
                .key("a b")
                .key("订单")
                .tag("paid")
                .messageGroup("g")
                .uniqueId("u")
                .flag(7)
                .property("city", "Zürich\n"));
        send(Message.builder("source")
                .partition(1)
                .body("two\r\nlines")
                .priority(3)
                .dedupeKey("once"));
        send(Message.builder("source").partition(1));
        Path file = Files.writeString(
                dir.resolve("messages"), cli("consume source --json -n 3").out());
        assertThat(cli("produce copy --from-json --keep-partition -f " + file).exit())
                .isZero();
        assertThat(stored("copy"))
                .hasSize(3)
                .usingRecursiveComparison()
                .ignoringFields("id.topicUid", "topic", "bornTime", "storeTime", "bornHost")
                .isEqualTo(stored("source"));

        assertThat(cli("produce copy --from-json --keep-partition --tag again -f " + file)
                        .err())
                .contains("dedupe key of 1 message");
        assertThat(find("topic=copy&filter=again")).hasSize(2);
        assertThat(cli("produce copy -f " + file).err()).contains("use --from-json");
    }

    @Test
    void jsonIsFormattedAndSettingsAreShown() throws Exception {
        MessageId id = send(Message.builder("orders").body("{\"n\":9007199254740993}"));
        assertThat(List.of(
                        page("boss", "/messages/" + id),
                        page("boss", "/api/v1/messages/" + id + "/body?pretty=true"),
                        cli("message get --pretty " + id).out()))
                .allMatch(shown -> shown.contains(": 9007199254740993\n}"));
        assertThat(page("boss", "/nodes/1/settings?settings-q=access"))
                .contains("access.key-file", "raftmq config get --node 1")
                .doesNotContain(GuardedGateway.KEY);
        assertThat(page("shop", "/nodes/1/settings")).doesNotContain("access.key-file");
    }

    private static MessageId send(Message.Builder message) {
        return producer.send(message.build()).messageId();
    }

    private static List<String> sendMany(Message message, int count) {
        var sends =
                Stream.generate(() -> producer.sendAsync(message)).limit(count).toList();
        return sends.stream().map(send -> send.join().messageId().toString()).toList();
    }

    private static List<String> texts(MessageId... ids) {
        return Stream.of(ids).map(MessageId::toString).toList();
    }

    private static List<MessageView> stored(String topic) {
        return client.admin().find(MessageQuery.byTime(topic, null, null)).toList();
    }

    /** Follows the cursors. Only the last step may say that the search is complete. */
    private static List<String> find(String query) throws Exception {
        List<String> ids = new ArrayList<>();
        String after = "";
        while (after != null) {
            RestClient.Reply step = api.call("boss", "GET /messages?" + query + "&after=" + after, "");
            step.json().path("items").forEach(item -> ids.add(item.path("id").asText()));
            after = step.json().path("next").textValue();
            assertThat(step.text("/complete")).as("%s", step).isEqualTo(String.valueOf(after == null));
        }
        return ids;
    }

    private static String page(String user, String path) throws Exception {
        byte[] login = (user + ":" + new String(GuardedGateway.PASSWORD)).getBytes(UTF_8);
        return HTTP.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.node.httpPort() + path))
                                .header(
                                        "Authorization",
                                        "Basic " + Base64.getEncoder().encodeToString(login))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static Printed cli(String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String line = command + " -b 127.0.0.1:" + gateway.node.clientPort() + " --key-file " + dir.resolve("key");
        return new Printed(RaftMqCli.run(out, err, line.split(" ")), out.toString(UTF_8), err.toString(UTF_8));
    }
}
