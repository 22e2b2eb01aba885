package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RemotingSamples;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.User;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests of the dashboard, the exporter and Flink's sink, on the VIP port. */
@Tag("cluster")
class RocketMqToolsTest {
    private static GuardedGateway gateway;
    private static RemotingProbe client;
    private static RemotingProbe tool;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        gateway = new GuardedGateway(dir, List.of(GuardedGateway.KEY), Map.of());
        gateway.createUser("admin", true, User.Grants.NONE);
        client = gateway.loggedIn("admin");
        tool = vip(rocketMqOf(gateway.node).brokerAddress());
        json(Command.request(106, Map.of()));
    }

    @AfterAll
    static void stop() throws Exception {
        tool.close();
        client.close();
        gateway.close();
    }

    @Test
    void theStatusHasEveryFigureThatTheExporterParses() throws Exception {
        RemotingRequests requests = populate("status");
        JsonNode status = json(requests.of(28)).get("table");

        String wholeNumbers = """
                bootTimestamp brokerVersion commitLogMaxOffset commitLogMinOffset dispatchBehindBytes dispatchMaxBuffer
                earliestMessageTimeStamp getMessageEntireTimeMax msgGetTotalTodayMorning msgGetTotalTodayNow
                msgGetTotalYesterdayMorning msgPutTotalTodayMorning msgPutTotalTodayNow msgPutTotalYesterdayMorning
                pageCacheLockTimeMills pullThreadPoolQueueCapacity pullThreadPoolQueueHeadWaitTimeMills pullThreadPoolQueueSize
                putMessageAverageSize putMessageEntireTimeMax putMessageSizeTotal putMessageTimesTotal queryThreadPoolQueueCapacity
                queryThreadPoolQueueHeadWaitTimeMills queryThreadPoolQueueSize remainTransientStoreBufferNumbs
                sendThreadPoolQueueCapacity sendThreadPoolQueueHeadWaitTimeMills sendThreadPoolQueueSize startAcceptSendRequestTimeStamp""";
        Map.of(
                        wholeNumbers,
                        "\\d+",
                        "commitLogDiskRatio consumeQueueDiskRatio getMissTps",
                        "[\\d.]+",
                        "putTps getTotalTps getFoundTps getTransferedTps",
                        "[\\d.]+ [\\d.]+ [\\d.]+",
                        "remainHowManyDataToFlush",
                        "\\d+ B",
                        "commitLogDirCapacity",
                        "Total : (?!0\\.00)[\\d.]+ GiB, Free : [\\d.]+ GiB\\.",
                        "putMessageDistributeTime",
                        "\\[<=0ms]:\\d+( \\[\\S+]:\\d+){12}")
                .forEach((names, form) -> assertThat(names.split("\\s", -1))
                        .allMatch(name -> status.path(name).asText().matches(form), form));
    }

    @Test
    void statisticsCountMessagesAndBytesOnce() throws Exception {
        RemotingRequests requests = populate("counted");
        assertThat(client.ask(requests.of(11)).code()).isZero();
        json(requests.of(36, "delayLevel", "-1"));

        Nodes.await("the stored bytes", () -> sum("TOPIC_PUT_SIZE", "counted") > RemotingRequests.BODY.length());
        Nodes.await(
                "the delivered bytes", () -> sum("GROUP_GET_SIZE", "counted@counted") > RemotingRequests.BODY.length());
        assertThat(sum("TOPIC_PUT_SIZE", "counted")).isEqualTo(sum("GROUP_GET_SIZE", "counted@counted"));
        // A message that precedes a partition's first sample may be missed.
        Nodes.await(
                "the dead letters",
                () -> tool.ask(requests.of(36, "delayLevel", "-1")).code() == 0
                        && sum("SNDBCK_PUT_NUMS", "counted@counted") > 0);
        assertThat(sum("BROKER_PUT_NUMS", "DefaultCluster")).isPositive();
        assertThat(json(requests.of(328)).at("/data/counted").findValuesAsText("clientId"))
                .containsExactly("host@counted");
        try (RemotingProbe second = vip(rocketMqOf(gateway.node).nameServerAddress())) {
            assertThat(new String(second.ask(requests.of(328)).body(), UTF_8)).isEqualTo("{\"data\":{}}");
        }
    }

    @Test
    void progressShowsWhatWaitsAndWhatIsInFlight() throws Exception {
        RemotingRequests requests = populate("waiting");
        Nodes.await(
                "a delay", () -> json(requests.of(303)).findValue("delayTime").asLong() > 0);
        assertThat(client.ask(requests.of(11)).code()).isZero();
        assertThat(client.ask(requests.of(11, "queueOffset", "1")).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(new String(tool.ask(requests.of(208)).body(), UTF_8))
                .contains("\"consumerOffset\":0,\"pullOffset\":1");
        assertThat(new String(tool.ask(requests.of(317)).body(), UTF_8))
                .containsPattern("\"waiting\":\\[[^]]*\"consumerOffset\":0,\"pullOffset\":1")
                .containsPattern("\"totalDiff\":[1-9]");
        assertThat(json(requests.of(317, "isOrder", "true")).path("totalDiff").asLong(-1))
                .isZero();

        assertThat(client.ask(requests.of(15, "commitOffset", "1")).code()).isZero();
        JsonNode span = json(requests.of(303)).at("/consumeTimeSpanSet/0");
        assertThat(span.get("delayTime").asLong()).isZero();
        assertThat(Stream.of("minTimeStamp", "maxTimeStamp", "consumeTimeStamp")
                        .map(name -> span.get(name).asLong()))
                .containsOnly(tool.ask(requests.of(32)).number("timestamp"));
    }

    @Test
    void aTransactionIsEndedFromItsSendResultAsIfItWereChecked() throws Exception {
        RemotingRequests requests = populate("sink");
        for (String decision : List.of("8", "12", "12", "8")) {
            Command sent = tool.ask(
                    requests.of(310, "properties", RemotingSamples.properties("TRAN_MSG", "true", "PGROUP", "sink")));
            json(Command.request(
                    37,
                    Map.of(
                            "producerGroup",
                            "sink",
                            "commitLogOffset",
                            "" + Long.parseLong(sent.text("msgId").substring(16), 16),
                            "tranStateTableOffset",
                            sent.text("queueOffset"),
                            "fromTransactionCheck",
                            "true",
                            "commitOrRollback",
                            decision)));
        }
        assertThat(tool.ask(requests.of(30)).number("offset")).isEqualTo(3);
        assertThat(new String(client.ask(requests.of(11)).body(), UTF_8))
                .contains("REAL_TOPIC\u0001sink", "REAL_QID\u00010");
    }

    private static RemotingRequests populate(String name) throws Exception {
        return gateway.populate(client, name, name, "host@" + name);
    }

    private static long sum(String name, String key) throws IOException {
        return json(Command.request(315, Map.of("statsName", name, "statsKey", key)))
                .at("/statsDay/sum")
                .asLong();
    }

    private static JsonNode json(Command request) throws IOException {
        Command response = tool.ask(request);
        assertThat(response.code()).as(response.remark()).isZero();
        return new ObjectMapper().readTree(response.body());
    }

    private static RemotingProbe vip(String address) throws IOException {
        return new RemotingProbe(
                "127.0.0.1:" + (Integer.parseInt(address.substring(address.indexOf(':') + 1)) - 2), "admin");
    }
}
