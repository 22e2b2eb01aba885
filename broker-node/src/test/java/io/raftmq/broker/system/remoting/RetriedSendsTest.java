package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.broker.api.BrokerApi;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.common.Availability;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.MessageType;
import io.raftmq.broker.gateway.grpc.proto.SendMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.SendMessageResponse;
import io.raftmq.broker.gateway.grpc.proto.SystemProperties;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RemotingSamples;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.meta.record.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends that are repeated through another node. Partitions have one replica, so that no election moves a send. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RetriedSendsTest {
    private static TestCluster cluster;
    private static RaftMqClient client;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(
                dir,
                1,
                Map.of(
                        "grpc.port",
                        "0",
                        "rocketmq.namesrv.port",
                        "0",
                        "rocketmq.broker.port",
                        "0",
                        "rocketmq.drain-time",
                        "0s"));
        client = RaftMqClient.connect("127.0.0.1:" + cluster.node(1).clientPort());
        Nodes.await(
                "the feature level", () -> apiOf(cluster.node(1)).image().featureLevel() >= FeatureLevel.RETRY_KEYS);
        client.admin().createTopic("plain", 4, TopicSettings.defaults());
        client.admin().createTopic("once", 4, TopicSettings.defaults().withDedupeRetries(true));
        client.admin().createTopic("growing", 2, TopicSettings.defaults().withReplicationFactor(1));
        cluster.join(2);
        awaitPartitions("plain", 4);
        awaitPartitions("once", 4);
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"1,NORMAL,1", "2,NORMAL,3", "3,FIFO,1", "4,DELAY,1", "5,TRANSACTION,1"})
    void aGrpcRetryGetsTheFirstReceipt(int number, MessageType type, int messages) throws Exception {
        SendMessageRequest.Builder request = SendMessageRequest.newBuilder();
        for (int i = 0; i < messages; i++) {
            request.mergeFrom(grpcSend("plain", 10 * number + i).build());
            SystemProperties.Builder system =
                    request.getMessagesBuilder(i).getSystemPropertiesBuilder().setMessageType(type);
            if (type == MessageType.FIFO) {
                system.setMessageGroup("order-1");
            } else if (type == MessageType.DELAY) {
                system.getDeliveryTimestampBuilder().setSeconds(Instant.now().getEpochSecond() + 3_600);
            }
        }
        try (GrpcProbe one = grpc(1);
                GrpcProbe two = grpc(2)) {
            SendMessageResponse first = send(one, request);
            request.getMessagesBuilder(0)
                    .getSystemPropertiesBuilder()
                    .setTraceContext("retry")
                    .getBornTimestampBuilder()
                    .setSeconds(7);
            long before = stored("plain");

            assertThat(send(two, request)).isEqualTo(first);
            assertThat(stored("plain")).isEqualTo(before);
        }
    }

    @Test
    void aLateGrpcRetryDoesNotReplaceANewerTimer() throws Exception {
        SendMessageRequest.Builder older = grpcSend("plain", 70);
        SendMessageRequest.Builder newer = grpcSend("plain", 90);
        for (SendMessageRequest.Builder request : List.of(older, newer)) {
            request.getMessagesBuilder(0)
                    .putUserProperties("raftmq.timer-key", "order-17")
                    .getSystemPropertiesBuilder()
                    .setMessageType(MessageType.DELAY)
                    .getDeliveryTimestampBuilder()
                    .setSeconds(Instant.now().getEpochSecond() + 3_600);
        }
        try (GrpcProbe one = grpc(1);
                GrpcProbe two = grpc(2)) {
            SendMessageResponse first = send(one, older);
            long kept = send(one, newer).getEntries(0).getOffset();
            assertThat(send(two, older)).isEqualTo(first);
            assertThat(client.admin().timers(new TopicPartition("plain", KeyedPartition.of("order-17", 4)), null, 100))
                    .extracting(timer -> timer.messageId().offset())
                    .contains(kept)
                    .doesNotContain(first.getEntries(0).getOffset());
        }
    }

    @Test
    void theSameGrpcIdAloneIsNoRetry() throws Exception {
        long before = stored("plain");
        SendMessageRequest.Builder request = grpcSend("plain", 100);
        try (GrpcProbe probe = grpc(1)) {
            send(probe, request);
            request.getMessagesBuilder(0).setBody(ByteString.copyFromUtf8("other"));
            send(probe, request);
            probe.headers.put("x-mq-client-id", "another container");
            send(probe, request);
            request.getMessagesBuilder(0).getSystemPropertiesBuilder().setMessageId("the application's");
            send(probe, request);
            send(probe, request);
        }
        assertThat(stored("plain")).isEqualTo(before + 5);
    }

    @ParameterizedTest
    @CsvSource({"PYTHON,110", "CPP,111"})
    void sendsOfAnSdkThatKeepsTheIdInTheMessageAreAllStored(String language, int counter) throws Exception {
        long before = stored("plain");
        try (GrpcProbe probe = grpc(1)) {
            probe.headers.put("x-mq-language", language);
            send(probe, grpcSend("plain", counter));
            send(probe, grpcSend("plain", counter));
        }
        assertThat(stored("plain")).isEqualTo(before + 2);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void grpcSendsFollowAddedPartitionsAndAvoidUnavailableOnes() throws Exception {
        awaitPartitions("growing", 2);
        try (GrpcProbe one = grpc(1);
                GrpcProbe two = grpc(2)) {
            sendRuns(one, 0, 12);
            client.admin().alterTopic("growing", 6, TopicSettings.defaults());
            awaitPartitions("growing", 6);
            int slow = sendRuns(two, 0, 12);
            assertThat(stored("growing")).isBetween(12L, 12L + slow);

            sendRuns(one, 12, 60);
            assertThat(ends("growing")).hasSize(6).allMatch(end -> end > 0);

            cluster.stop(2);
            for (int run = 60; run < 63; run++) {
                SendMessageRequest request = grpcSend("growing", 16 * run).build();
                Nodes.await(
                        "a send without the added partitions, which node 2 has",
                        () -> one.code("SendMessage", request) == Code.OK);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"10,TAGS,a", "320,TAGS,b", "10,__SHARDINGKEY,k", "10,TIMER_DELAY_SEC,3600", "10,TRAN_MSG,true"})
    void aClassicRetryToAnotherQueueGetsTheFirstReceipt(int code, String property, String value) throws Exception {
        // A gateway that is kept waiting for a second may store a duplicate, so only a prompt round is judged.
        Nodes.await("a prompt retry", () -> {
            long began = System.nanoTime();
            String properties = RemotingSamples.properties("UNIQ_KEY", "id-" + began, "PGROUP", "g", property, value);
            Map<String, String> first;
            try (RemotingProbe broken = classic(1)) {
                first = send(broken, "once", code, 3, properties);
            }
            try (RemotingProbe other = classic(2)) {
                Map<String, String> retry = send(other, "once", code, 0, properties);
                if (isSlow(began)) {
                    return false;
                }
                assertThat(retry)
                        .containsEntry("queueId", "3")
                        .containsEntry("queueOffset", first.get("queueOffset"))
                        .containsOnlyKeys(first.keySet());
                assertThat(retry.get("msgId"))
                        .endsWith(
                                first.get("msgId").substring(first.get("msgId").length() - 16));
                return true;
            }
        });
    }

    @Test
    void aClassicMessageThatIsSentAgainIsStoredAgainInItsQueue() throws Exception {
        long before = stored("once");
        String properties = RemotingSamples.properties("UNIQ_KEY", "reused");
        try (RemotingProbe one = classic(1);
                RemotingProbe two = classic(1)) {
            for (int i = 0; i < 8; i++) {
                assertThat(send(i % 2 == 0 ? one : two, "once", 10, i % 4, properties))
                        .containsEntry("queueId", Integer.toString(i % 4));
            }
        }
        assertThat(stored("once")).isEqualTo(before + 8);
    }

    @ParameterizedTest
    @CsvSource({"plain,TAGS,false", "once,MAX_OFFSET,false", "once,TAGS,true"})
    void nothingIsARetryWithoutTheSettingOrIfForwardedOrAfterAShutdown(String topic, String property, boolean shutsDown)
            throws Exception {
        long before = stored(topic);
        for (int i = 0; i < 2; i++) {
            try (RemotingProbe probe = classic(1)) {
                send(probe, topic, 10, 0, RemotingSamples.properties("UNIQ_KEY", "same", property, "1"));
                if (shutsDown) {
                    probe.ask(Command.request(35, Map.of("clientID", "c", "producerGroup", "g")));
                }
            }
        }
        assertThat(stored(topic)).isEqualTo(before + 2);
    }

    /** Returns how many sends took so long that their search may have been given up. */
    private static int sendRuns(GrpcProbe probe, int from, int to) throws Exception {
        int slow = 0;
        for (int run = from; run < to; run++) {
            long began = System.nanoTime();
            send(probe, grpcSend("growing", 16 * run));
            slow += isSlow(began) ? 1 : 0;
        }
        return slow;
    }

    private static boolean isSlow(long beganNanos) {
        return System.nanoTime() - beganNanos >= Duration.ofSeconds(1).toNanos();
    }

    private static GrpcProbe grpc(int node) {
        GrpcProbe probe = new GrpcProbe(cluster.node(node), null);
        probe.headers.put("x-mq-client-id", "producer");
        return probe;
    }

    private static SendMessageRequest.Builder grpcSend(String topic, int counter) {
        String id = "010242AC11000200010B000000" + HexFormat.of().toHexDigits(counter);
        return new GrpcRequests(topic, "g").send(system -> system.setMessageId(id)).toBuilder();
    }

    private static SendMessageResponse send(GrpcProbe probe, SendMessageRequest.Builder request) throws Exception {
        SendMessageResponse response = SendMessageResponse.parseFrom(probe.ask("SendMessage", request.build()));
        assertThat(response.getStatus().getCode()).as("%s", response).isEqualTo(Code.OK);
        return response;
    }

    private static RemotingProbe classic(int node) throws IOException {
        return new RemotingProbe(cluster.node(node).rocketMqAddress().orElseThrow(), null);
    }

    private static Map<String, String> send(RemotingProbe probe, String topic, int code, int queue, String properties)
            throws IOException {
        Map<String, String> fields = Map.of(
                "producerGroup",
                "g",
                "topic",
                topic,
                "queueId",
                "" + queue,
                "bornTimestamp",
                "" + System.currentTimeMillis(),
                "properties",
                properties);
        Command response = probe.ask(Command.request(code, fields)
                .withBody(code == 320 ? RemotingSamples.batch(properties, "a", "b") : new byte[] {1}));
        assertThat(response.code()).as(response.remark()).isZero();
        return response.fields();
    }

    private static void awaitPartitions(String name, int count) throws Exception {
        for (int id = 1; id <= 2; id++) {
            BrokerApi api = apiOf(cluster.node(id));
            Nodes.await(
                    "the partitions of " + name,
                    () -> api.image()
                            .topic(name)
                            .filter(topic -> IntStream.range(0, count)
                                    .allMatch(each -> Availability.isAvailable(api, topic, each)))
                            .isPresent());
        }
    }

    private static long stored(String topic) {
        return ends(topic).stream().mapToLong(end -> end).sum();
    }

    private static List<Long> ends(String topic) {
        try (PullConsumer consumer = client.pullConsumer(PullConsumerOptions.defaults())) {
            return IntStream.range(
                            0,
                            apiOf(cluster.node(1))
                                    .image()
                                    .topic(topic)
                                    .orElseThrow()
                                    .partitions())
                    .mapToObj(each -> consumer.endOffset(new TopicPartition(topic, each)))
                    .toList();
        }
    }
}
