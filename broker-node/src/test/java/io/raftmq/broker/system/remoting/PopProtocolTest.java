package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Popped;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.Quota;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RetryPolicy;
import io.raftmq.meta.record.FeatureLevel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/** POP request by request, on a node that pops by default. Above all, what a push consumer must never be given. */
@Tag("cluster")
class PopProtocolTest {
    private static final int POP = 200_050;
    private static final int ACK = 200_051;
    private static final int CHANGE = 200_053;

    @RegisterExtension
    static final SharedCluster cluster = new SharedCluster(
            1,
            Map.of(
                    "rocketmq.namesrv.port",
                    "0",
                    "rocketmq.broker.port",
                    "0",
                    "rocketmq.group-start",
                    "latest",
                    "rocketmq.default-request-mode",
                    "pop"));

    private static RaftMqClient client;
    private static Producer producer;

    private final List<ClassicMember> connections = new ArrayList<>();

    /** Of the test's topic and group. */
    private String name;

    @BeforeAll
    static void start() throws Exception {
        Nodes.await("the feature level", () -> apiOf(cluster.node(1)).image().featureLevel() >= FeatureLevel.POP);
        client = cluster.client();
        producer = client.producer();
    }

    @BeforeEach
    void createTopic(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        cluster.createTopic(name, 1);
        send("paid");
    }

    @AfterEach
    void disconnect() throws Exception {
        for (ClassicMember connection : connections) {
            connection.close();
        }
    }

    private void send(String tag) {
        producer.send(Message.builder(name).tag(tag).body("order").build());
    }

    private ClassicMember connect(String group) throws Exception {
        ClassicMember member = new ClassicMember(cluster.node(1), "c" + connections.size(), group, name);
        connections.add(member);
        return member;
    }

    private ClassicMember push(int maxReconsumeTimes, String tags, String... moreTopics) throws Exception {
        ClassicMember member = connect(name);
        member.runningInfo =
                "{'properties':{'clientRebalance':'false','maxReconsumeTimes':'" + maxReconsumeTimes + "'}}";
        heartbeat(member, tags, moreTopics);
        return member;
    }

    private void heartbeat(ClassicMember member, String tags, String... moreTopics) throws Exception {
        String subscriptions = Stream.concat(Stream.of(name), Stream.of(moreTopics))
                .map(topic -> "{'topic':'%s','subString':'%s'}".formatted(topic, tags))
                .collect(Collectors.joining(","));
        member.ask(
                34,
                Map.of(),
                "{'clientID':'c%d','consumerDataSet':[{'groupName':'%s','consumeFromWhere':'CONSUME_FROM_FIRST_OFFSET','subscriptionDataSet':[%s]}]}"
                        .formatted(connections.indexOf(member), name, subscriptions));
    }

    private static Command pop(ClassicMember member, String... namesAndValues) throws Exception {
        Map<String, String> fields =
                new HashMap<>(Map.of("queueId", "-1", "maxMsgNums", "32", "invisibleTime", "3600000"));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            fields.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return member.ask(POP, fields, "");
    }

    private static Popped next(ClassicMember member, String... namesAndValues) throws Exception {
        return Popped.await(() -> pop(member, namesAndValues)).get(0);
    }

    private static int fail(ClassicMember member, Popped message) throws Exception {
        assertThat(member.ask(CHANGE, message.fields(), "").code()).isZero();
        return message.reconsumeTimes();
    }

    private void awaitDeadLetterWithoutDelivery(ClassicMember member, String... namesAndValues) throws Exception {
        Nodes.await("a dead letter", () -> {
            assertThat(Popped.in(pop(member, namesAndValues))).isEmpty();
            return client.admin()
                            .deadLetters(name, DeadLetterFilter.all(), null, 10)
                            .letters()
                            .size()
                    == 1;
        });
    }

    private String assignment(ClassicMember member, String topic) throws Exception {
        String request = "{'topic':'%s','consumerGroup':'%s','clientId':'c0'}".formatted(topic, name);
        return new String(member.ask(400, Map.of(), request).body(), StandardCharsets.UTF_8);
    }

    private Command setMode(String topic, String mode) throws Exception {
        return connect(name)
                .ask(401, Map.of(), "{'topic':'%s','consumerGroup':'%s','mode':'%s'}".formatted(topic, name, mode));
    }

    @Test
    void aReceiptHasTheClientsClockAndSurvivesItsParser() throws Exception {
        long tomorrow = System.currentTimeMillis() + 86_400_000;
        ClassicMember member = push(-1, "*");
        Command response = pop(member, "bornTime", "" + tomorrow, "pollTime", "30000");
        Popped message = Popped.in(response).get(0);
        assertThat(response.fields()).containsEntry("startOffsetInfo", "0 0 0").containsEntry("msgOffsetInfo", "0 0 0");
        assertThat(response.number("popTime")).isBetween(tomorrow, tomorrow + 3_600_000);
        assertThat(message.receipt()).matches("0 " + response.text("popTime") + " 3600000 \\S+ 0 raftmq 0 0 \\S+");
        assertThat(connect("another").ask(ACK, message.fields(), "").remark()).contains("not issued to group another");
        assertThat(member.ask(ACK, message.fields(), "").code()).isZero();
        assertThat(client.admin().groupProgress(name, name).get(0).lag()).isZero();
    }

    @Test
    void theCountStaysBelowTheConsumersLimitAndTheLastFailureIsADeadLetter() throws Exception {
        ClassicMember member = push(2, "*");
        assertThat(List.of(fail(member, next(member)), fail(member, next(member)), fail(member, next(member))))
                .containsExactly(0, 1, 1);
        awaitDeadLetterWithoutDelivery(member);
    }

    @Test
    void aMessageBeyondTheLimitIsWithheld() throws Exception {
        client.admin().alterGroup(name, GroupSettings.unchanged().withRetry(RetryPolicy.fixed(Duration.ofSeconds(1))));
        ClassicMember member = push(0, "*");
        // Only the third expiry counts: the message is then a suspect, and the consumer has a free thread.
        for (int delivery = 0; delivery < 3; delivery++) {
            assertThat(next(member, "invisibleTime", "1000").reconsumeTimes()).isZero();
        }
        awaitDeadLetterWithoutDelivery(member);
    }

    @Test
    void aConsumerGetsNothingWhileAnExpiredMessageOccupiesItsOnlyThread() throws Exception {
        String info =
                "{'mqPopTable':{{}:{'waitAckCount':%d}},'properties':{'clientRebalance':'false','maxReconsumeTimes':'0','PROP_THREADPOOL_CORE_SIZE':'1'}}";
        send("paid");
        ClassicMember member = connect(name);
        member.runningInfo = info.formatted(0);
        heartbeat(member, "*");
        assertThat(Popped.await(() -> pop(member, "invisibleTime", "1000"))).hasSize(1);

        member.runningInfo = info.formatted(1);
        for (int i = 0; i < 6; i++) {
            assertThat(Popped.in(pop(member, "pollTime", "500"))).isEmpty();
        }
        member.runningInfo = info.formatted(0);
        List<Long> offsets = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            Popped message = next(member);
            offsets.add(message.offset());
            member.ask(ACK, message.fields(), "");
        }
        assertThat(offsets).containsExactlyInAnyOrder(0L, 1L);
    }

    /** With a limit of 0, Java's client throws instead of reporting the failure of a young message. */
    @Test
    void aLastAttemptThatFailsSilentlyIsNotRepeated() throws Exception {
        ClassicMember member = connect(name);
        member.runningInfo =
                "{'mqPopTable':{{}:{'waitAckCount':0}},'properties':{'clientRebalance':'false','maxReconsumeTimes':'0'}}";
        heartbeat(member, "*");
        next(member, "invisibleTime", "10000");
        awaitDeadLetterWithoutDelivery(member, "pollTime", "500");
    }

    @Test
    void anOldMessageStaysBelowALimitOfZero() throws Exception {
        long inFiveHours = System.currentTimeMillis() + 5 * 3_600_000;
        assertThat(next(push(0, "*"), "bornTime", "" + inFiveHours).reconsumeTimes())
                .isEqualTo(-1);
    }

    @Test
    void theLimitIsKnownBeforeTheFirstHeartbeat() throws Exception {
        ClassicMember member = connect(name);
        member.runningInfo = "{'properties':{'clientRebalance':'false','maxReconsumeTimes':'1'}}";
        fail(member, next(member));
        assertThat(next(member, "pollTime", "15000").reconsumeTimes()).isZero();
    }

    @Test
    void aHigherLimitReplacesTheGroupsDefault() throws Exception {
        ClassicMember member = push(40, "*");
        fail(member, next(member));
        next(member);
        Nodes.await(
                "the limit",
                () -> apiOf(cluster.node(1)).image().settingsOf(name).maxAttempts() == 41);
    }

    /** The client reads a padded asterisk as a tag, and would ack every message. */
    @Test
    void aTagThatTheClientWouldDropIsWithheld() throws Exception {
        client.admin().alterGroup(name, GroupSettings.unchanged().withMaxAttempts(1));
        awaitDeadLetterWithoutDelivery(push(-1, " * "), "exp", " * ");
    }

    @Test
    void whatAConsumerHeldAtItsShutdownGoesToTheOthers() throws Exception {
        ClassicMember leaving = push(-1, "*");
        next(leaving);
        leaving.leave();
        assertThat(next(push(-1, "*")).reconsumeTimes()).isZero();
    }

    @Test
    void aReceiptWithoutItsLastWordSettlesOnlyItsOwnDelivery() throws Exception {
        ClassicMember member = connect(name);
        Popped first = next(member);
        fail(member, first);
        Popped second = next(member);
        List<Integer> codes = new ArrayList<>();
        for (Popped message : List.of(first, second)) {
            Map<String, String> fields = message.fields();
            fields.put(
                    "extraInfo",
                    message.receipt().substring(0, message.receipt().lastIndexOf(' ')));
            codes.add(member.ask(ACK, fields, "").code());
        }
        assertThat(codes).containsExactly(ResponseCode.NO_MESSAGE, ResponseCode.SUCCESS);
    }

    @Test
    void aNewGroupStartsByItsInitModeAndItsFilter() throws Exception {
        long sentMs = System.currentTimeMillis();
        Nodes.await("a later time", () -> System.currentTimeMillis() > sentMs + 50);
        ClassicMember late = connect("late");
        Nodes.await("an empty pop", () -> pop(late, "initMode", "1").code() == ResponseCode.POLLING_TIMEOUT);
        send("refunded");
        assertThat(next(late, "initMode", "1").offset()).isOne();
        assertThat(next(connect("early"), "initMode", "0").offset()).isZero();
        assertThat(next(connect("sql"), "expType", "SQL92", "exp", "TAGS = 'refunded'")
                        .offset())
                .isOne();
    }

    @Test
    void aGroupPullsOnceOneOfItsTopicsIsSetToPull() throws Exception {
        cluster.createTopic("second", 1);
        ClassicMember member = push(-1, "*", "second");
        assertThat(setMode(name, "POP").code()).isZero();
        assertThat(assignment(member, "second")).contains("POP", ":-1");
        assertThat(assignment(member, "%RETRY%" + name)).contains("[]");
        next(member);
        Map<String, String> lastCommit =
                Map.of("consumerGroup", name, "topic", name, "queueId", "0", "commitOffset", "0");
        assertThat(member.ask(15, lastCommit, "").code()).isNotZero();
        assertThat(cluster.node(1)
                        .view()
                        .counters()
                        .refusals()
                        .recent(name::equals)
                        .toString())
                .doesNotContain("once they have stopped");
        assertThat(setMode("second", "PULL").code()).isZero();
        Nodes.await("a queue to pull", () -> assignment(member, name).contains("PULL"));
        assertThat(member.committed()).isZero();
        assertThat(new String(member.ask(402, Map.of(), "").body(), StandardCharsets.UTF_8))
                .contains("second", "PULL");
    }

    @Test
    void theDefaultModeLeavesAConsumerThatDividesQueuesAlone() throws Exception {
        ClassicMember member = connect(name);
        member.runningInfo = "{'properties':{'clientRebalance':'true'}}";
        heartbeat(member, "*");
        Nodes.await(
                "the group", () -> apiOf(cluster.node(1)).image().group(name).isPresent());
        assertThat(apiOf(cluster.node(1)).image().group(name).orElseThrow())
                .matches(group -> group.classic() && !group.takenOver());
    }

    @Test
    void aUsedUpQuotaIsAnError() throws Exception {
        client.admin().setQuota(new Quota(Quota.Kind.GROUP, name, 0, 0, 0, 1));
        ClassicMember member = connect(name);
        Nodes.await("a refusal", () -> {
            send("paid");
            return String.valueOf(pop(member).remark()).contains("QUOTA_EXCEEDED");
        });
    }

    @Test
    void whatCannotBeHonoredIsRefused() throws Exception {
        ClassicMember member = connect(name);
        assertThat(pop(member, "order", "true").code()).isEqualTo(ResponseCode.NOT_SUPPORTED);
        assertThat(pop(member, "queueId", "1").remark()).contains("has no queue 1");
        assertThat(pop(member, "maxMsgNums", "33").remark()).contains("from 1 to 32");
        assertThat(pop(member, "invisibleTime", "999").remark()).contains("from 1000");
        assertThat(pop(member, "topic", "missing").code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        assertThat(setMode("missing", "POP").code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        assertThat(setMode(name, "PUSH").code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
        Map<String, String> suspend = next(member).fields();
        suspend.putAll(Map.of("suspend", "true", "invisibleTime", "5000"));
        for (int code : List.of(CHANGE, 200_052, 200_054, 200_055)) {
            assertThat(member.ask(code, suspend, "").code()).isEqualTo(ResponseCode.NOT_SUPPORTED);
        }
    }
}
