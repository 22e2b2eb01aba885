package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RemotingSamples;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.User;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Bad requests and bad clients on the RocketMQ ports. {@code -Dchaos.seed} and {@code -Dfuzz.requests} try other mutations. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GatewayBadInputTest {
    private static final int POP = 200_050;
    private static final int MAX_CONNECTIONS = 32;
    private static final List<String> ODD_VALUES = List.of(
            "",
            " ",
            "-1",
            "0",
            "1",
            "2",
            "4",
            "12",
            "257",
            "513",
            "769",
            "16384",
            "2147483647",
            "-2147483648",
            "4611686018427387904",
            "9223372036854775807",
            "-9223372036854775808",
            "1e9",
            "true",
            "null",
            "ü\n\0",
            "%RETRY%",
            "%DLQ%",
            "%RETRY%a/b",
            "%DLQ%odd",
            "TBW102",
            "SQL92",
            "a ||",
            "@",
            "x".repeat(128),
            "x".repeat(300),
            "\1\2\1",
            RemotingSamples.properties("DELAY", "x"),
            RemotingSamples.properties("TIMER_DELIVER_MS", "9223372036854775807"),
            RemotingSamples.properties(
                    "TRAN_MSG", "true", "PGROUP", "x".repeat(300), "CHECK_IMMUNITY_TIME_IN_SECONDS", "-5"),
            RemotingSamples.properties("TAGS", "t".repeat(300), "KEYS", "k".repeat(300), "UNIQ_KEY", "u".repeat(300)),
            RemotingSamples.properties("__SHARDINGKEY", "s".repeat(300), "raftmq.dedupe-key", "d".repeat(300)));
    private static final List<String> ODD_JSON = List.of(
            "null", "[]", "{}", "[null]", "[[]]", "-1", "1e99", "2147483648", "\"\"", "\"a/b\"", "\"%RETRY%\"", "true");
    private static final Pattern JSON_VALUE = Pattern.compile("(?<=\":)(\"[^\"]*\"|\\w+|\\[[^\\[\\]]*]|\\{[^{}]*})");

    private static final List<String> ERRORS = new CopyOnWriteArrayList<>();
    private static final AppenderBase<ILoggingEvent> LOG = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().isGreaterOrEqual(Level.ERROR)) {
                ERRORS.add(event.getFormattedMessage());
            }
        }
    };

    private static GuardedGateway gateway;
    private static RemotingProbe admin;
    private static RemotingProbe silent;
    private static RemotingRequests requests;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        gateway = new GuardedGateway(
                dir,
                List.of(GuardedGateway.KEY),
                Map.of(
                        "net.max-connections-per-address", "" + MAX_CONNECTIONS,
                        "net.max-request-memory", "32MiB",
                        "topic.auto-create", "false"));
        silent = gateway.probe(null);
        gateway.createUser("admin", true, User.Grants.NONE);
        admin = gateway.loggedIn("admin");
        requests = gateway.populate(admin, "orders", "billing", "host@one");
        LOG.start();
        ((Logger) LoggerFactory.getLogger("io.raftmq")).addAppender(LOG);
    }

    @AfterEach
    void theNodeIsUnharmed() throws Exception {
        Nodes.await("request memory is released", () -> gateway.requestBytes() == 0);
        assertThat(admin.ask(requests.of(105, "topic", "DefaultCluster")).code())
                .isZero();
        List<String> errors = List.copyOf(ERRORS);
        ERRORS.clear();
        assertThat(errors).isEmpty();
    }

    @AfterAll
    static void stop() throws Exception {
        ((Logger) LoggerFactory.getLogger("io.raftmq")).detachAppender(LOG);
        admin.close();
        silent.close();
        gateway.close();
    }

    @Test
    void everyMutatedRequestGetsAProperResponse() throws Exception {
        Random random = new Random(Long.getLong("chaos.seed", 1));
        Set<String> bad = new TreeSet<>();
        // A pop would convert the group that the other tests pull with.
        RemotingRequests popping = new RemotingRequests(requests.topic(), "popping", "", requests.topicUid());
        for (int code : gateway.codes()) {
            // A topic and a group for each request that deletes or disables them.
            RemotingRequests names = Set.of(17, 200, 207, 215, 216).contains(code)
                    ? gateway.populate(admin, "topic" + code, "group" + code, "host@one")
                    : code == POP ? popping : requests;
            int count = admin.ask(names.of(code)).code() == ResponseCode.NOT_SUPPORTED
                    ? 2
                    : Integer.getInteger("fuzz.requests", 50);
            for (Command response : admin.askAll(Stream.generate(() -> mutated(names.of(code), random))
                    .limit(count)
                    .toList())) {
                String remark = Objects.toString(response.remark(), "");
                boolean result = Set.of(0, 19, 20, 21).contains(response.code());
                boolean looksStored = response.code() >= 10 && response.code() <= 12;
                if (looksStored
                        || (!result && remark.isBlank())
                        || remark.contains("internal error")
                        || remark.length() > 2_000) {
                    bad.add(code + " -> " + response.code() + " " + remark);
                }
            }
        }
        assertThat(bad).isEmpty();
    }

    private static Command mutated(Command request, Random random) {
        Map<String, String> fields = new TreeMap<>();
        request.fields().forEach((name, value) -> {
            // A long poll would only make the test slow.
            int dice = name.equals("suspendTimeoutMillis") ? 99 : random.nextInt(name.equals("properties") ? 8 : 32);
            if (dice > 0) {
                fields.put(name, dice > 4 ? value : ODD_VALUES.get(random.nextInt(ODD_VALUES.size())));
            }
        });
        // So would a topic with hundreds of partitions.
        fields.replaceAll((name, value) -> name.endsWith("QueueNums") && value.matches("\\d{2,4}") ? "3" : value);
        byte[] body = request.body();
        switch (random.nextInt(8)) {
            case 0 -> body = Arrays.copyOf(body, random.nextInt(body.length));
            case 1 -> body[random.nextInt(body.length)] = (byte) random.nextInt();
            case 2, 3, 4, 5 ->
                body = JSON_VALUE
                        .matcher(new String(body, UTF_8))
                        .replaceAll(
                                value -> random.nextInt(6) > 0 ? "$0" : ODD_JSON.get(random.nextInt(ODD_JSON.size())))
                        .getBytes(UTF_8);
            default -> {}
        }
        boolean binary = request.code() <= Short.MAX_VALUE && random.nextBoolean();
        return new Command(request.code(), binary, "JAVA", random.nextInt(600), 0, 0, null, fields, body);
    }

    @Test
    void oversizedDeepAndInflatingRequestsAreRefusedAndTheConnectionGoesOn() throws Exception {
        Command oversized = admin.ask(requests.of(310).withBody(new byte[9 << 20]));
        assertThat(oversized.code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        assertThat(oversized.remark()).contains("net.max-frame");

        Command deep =
                admin.ask(requests.of(34).withBody("{\"a\":".repeat(100_000).getBytes(UTF_8)));
        assertThat(deep.code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
        assertThat(deep.remark()).contains("nested too deeply");

        // 64 GiB of zeros.
        byte[] frame = RemotingSamples.compress(RemotingSamples.ZSTD, new byte[16 << 20]);
        ByteArrayOutputStream endless = new ByteArrayOutputStream();
        for (int i = 0; i < 4_096; i++) {
            endless.writeBytes(frame);
        }
        Command inflating =
                admin.ask(requests.of(310, "sysFlag", "" + RemotingSamples.ZSTD).withBody(endless.toByteArray()));
        assertThat(inflating.code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        assertThat(inflating.remark()).contains("exceeds the topic's limit");
    }

    @Test
    void anUnreadableFrameClosesItsConnection() throws Exception {
        long malformed = rocketMqOf(gateway.node).counters().malformed().sum();
        List<String> frames = List.of(
                "474554202f20485454502f312e310d0a",
                "ffffffff00000000",
                "7fffffff00ffffff",
                "0000000400000000",
                "00000006000000027b22",
                "00000006010000020000");
        for (String frame : frames) {
            try (RemotingProbe probe = gateway.probe(null)) {
                probe.write(HexFormat.of().parseHex(frame));
                probe.awaitClose();
            }
        }
        assertThat(rocketMqOf(gateway.node).counters().malformed().sum())
                .isGreaterThanOrEqualTo(malformed + frames.size());
    }

    @Test
    void truncatedFramesBeforeALoginShareASmallBudgetAndStoreNothing() throws Exception {
        Map<String, String> end = admin.ask(requests.of(30)).fields();
        Command large = requests.of(105).withBody(new byte[5 << 20]);
        try (RemotingProbe stalled = gateway.probe("admin")) {
            byte[] frame = stalled.frame(requests.of(310).withBody(new byte[7 << 20]));
            stalled.write(Arrays.copyOf(frame, frame.length - 1));
            try (RemotingProbe second = gateway.probe("admin")) {
                assertThat(second.ask(large).remark()).contains("not authenticated yet");
            }
            assertThat(admin.ask(large).code()).isZero();
        }
        Nodes.await("the budget is free again", () -> {
            try (RemotingProbe next = gateway.probe("admin")) {
                return next.ask(large).code() == 0;
            }
        });
        assertThat(admin.ask(requests.of(30)).fields()).isEqualTo(end);
    }

    @Test
    void aConnectionThatKeepsSendingWithoutALoginIsClosed() throws Exception {
        try (RemotingProbe anonymous = gateway.probe(null)) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 512; i++) {
                            anonymous.ask(Command.request(105, Map.of()));
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void aClientThatDoesNotReadGetsFlowControl() throws Exception {
        RemotingRequests big = gateway.populate(admin, "big", "readers", "host@one");
        byte[] body = new byte[500_000];
        new Random(1).nextBytes(body);
        assertThat(admin.ask(big.of(310).withBody(body)).code()).isZero();
        var refused = rocketMqOf(gateway.node).counters().refused();
        long before = refused.sum();
        try (RemotingProbe deaf = gateway.loggedIn("admin")) {
            ByteArrayOutputStream pulls = new ByteArrayOutputStream();
            Command pull = Command.request(
                    11,
                    Map.of(
                            "topic",
                            "big",
                            "consumerGroup",
                            "readers",
                            "queueId",
                            "0",
                            "queueOffset",
                            "1",
                            "maxMsgNums",
                            "1",
                            "sysFlag",
                            "4"));
            for (int i = 0; i < 64; i++) {
                pulls.writeBytes(deaf.frame(pull));
            }
            deaf.write(pulls.toByteArray());
            Nodes.await("pulls are refused", () -> refused.sum() > before);
            assertThat(admin.ask(pull).body().length).isGreaterThan(body.length);
        }
    }

    @Test
    void connectionsCountAgainstTheNodesLimit() throws Exception {
        List<RemotingProbe> open = new ArrayList<>();
        try {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < MAX_CONNECTIONS; i++) {
                            open.add(gateway.probe("admin"));
                            assertThat(open.get(i).ask(requests.of(105)).code()).isZero();
                        }
                    })
                    .isInstanceOf(IOException.class);
            assertThat(open.size()).isGreaterThan(MAX_CONNECTIONS / 2);
        } finally {
            for (RemotingProbe probe : open) {
                probe.close();
            }
        }
        Nodes.await(
                "the slots are free",
                () -> rocketMqOf(gateway.node).counters().connections().get() <= 2);
    }

    /** Last, since the node allows ten seconds from the start of this class. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aConnectionWithoutALoginIsClosed() throws Exception {
        silent.awaitClose();
        Nodes.await(
                "only the administrator is connected",
                () -> rocketMqOf(gateway.node).counters().connections().get() == 1);
    }

    @Test
    void withoutAutoCreationASendCreatesTheTopicsOfExistingGroupsOnly() throws Exception {
        gateway.admin().alterGroup("declared", GroupSettings.unchanged().withMaxAttempts(3));
        for (String prefix : List.of("%RETRY%", "%DLQ%")) {
            assertThat(admin.ask(requests.of(10, "topic", prefix + "nobody")).remark())
                    .contains("does not exist");
        }
        Nodes.await(
                "the retry is stored",
                () -> admin.ask(requests.of(10, "topic", "%RETRY%declared")).code() == 0);

        assertThat(gateway.admin().listTopics()).contains("%RETRY%declared").noneMatch(name -> name.endsWith("nobody"));
    }
}
