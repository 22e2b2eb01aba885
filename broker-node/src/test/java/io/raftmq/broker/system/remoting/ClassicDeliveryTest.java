package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.apiOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.Quota;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The delivery rules for RocketMQ's classic clients, request by request on three nodes. */
@Tag("cluster")
class ClassicDeliveryTest {
    private static final String TOPIC = "orders";
    private static final int MESSAGES = 5;

    /** What a client retries, for example during an election. */
    private static final Set<Integer> RETRIED = Set.of(2, 14, 20, 215);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static TestCluster cluster;
    private static RaftMqClient client;

    private final List<ClassicMember> connections = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(
                dir,
                3,
                Map.of(
                        "rocketmq.namesrv.port", "0",
                        "rocketmq.broker.port", "0",
                        "rocketmq.transaction-check-interval", "100ms"));
        client = RaftMqClient.connect(
                ClientOptions.builder("127.0.0.1:" + cluster.node(1).clientPort())
                        .build());
        create(TOPIC, MESSAGES);
        create("other", 0);
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @AfterEach
    void disconnect() throws IOException {
        for (ClassicMember connection : connections) {
            connection.close();
        }
    }

    @Test
    void applicationsWithOneIdKeepTheirOwnGroups() throws Exception {
        ClassicMember first = connect(1, "host@DEFAULT", "first", TOPIC).join();
        ClassicMember second = connect(1, "host@DEFAULT", "second", "other").join();
        assertThat(pull(first, 0).code()).isZero();

        second.ask(35, Map.of("clientID", "host@DEFAULT", "consumerGroup", "first"), "");
        second.leave();
        assertThat(pull(first, 0).code()).isZero();
        Nodes.await("the first is told of its own join", () -> first.notices() > 0);
        assertThat(second.pushed)
                .noneMatch(notice -> notice.text("consumerGroup").equals("first"));
    }

    @Test
    void checksGoToTheConnectionThatAnnouncedTheGroup() throws Exception {
        ClassicMember shop = producer(2, "host@producer", "shop");
        List<ClassicMember> others = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            others.add(producer(node, "host@producer", "mail"));
        }

        send(shop, 310, "other", "TRAN_MSG\u0001true\u0002PGROUP\u0001shop\u0002UNIQ_KEY\u0001A");

        Nodes.await("a check", () -> shop.received(39) > 0);
        for (ClassicMember other : others) {
            assertThat(other.received(39)).isZero();
        }
    }

    @Test
    void aReplyGoesToTheConnectionThatMadeTheRequest() throws Exception {
        ClassicMember asking = producer(2, "host@rpc", "rpc");
        List<ClassicMember> others = List.of(producer(2, "host@rpc", "rpc"), producer(1, "host@rpc", "rpc"));
        ClassicMember replier = producer(1, "replier", "replier");
        String properties = "REPLY_TO_CLIENT\u0001host@rpc\u0002CORRELATION_ID\u0001c1";
        send(asking, 310, "other", properties);
        connect(2, "marker", "replier", TOPIC).join();
        Nodes.await(
                "node 1 knows the clients of node 2",
                () -> replier.ask(38, Map.of(), "").code() == 0);

        send(replier, 325, "DefaultCluster_REPLY_TOPIC", properties);

        for (ClassicMember other : others) {
            assertThat(other.received(326)).isZero();
        }
        Nodes.await("the reply", () -> asking.received(326) == 1);
    }

    @Test
    void aPullIsFilteredOnlyByTheSubscriptionThatItWasMadeWith() throws Exception {
        ClassicMember silent = subscribe(connect(1, "a", "silent", TOPIC), "silent", "none", 10);
        assertThat(pull(silent, 0, "subVersion", "20").code()).isEqualTo(25);

        subscribe(silent, "silent", "*", 20);
        assertThat(pull(silent, 0, "subVersion", "20").code()).isZero();
        assertThat(pull(silent, 0, "subVersion", "10").code())
                .as("the client would drop them by its old tags")
                .isEqualTo(25);
    }

    @Test
    void aClientWhoseHeartbeatIsMissingIsAskedForItsSubscription() throws Exception {
        ClassicMember member = subscribe(connect(1, "a", "asked", TOPIC), "asked", "none", 10);
        ClassicMember reconnected = connect(1, "b", "asked", TOPIC);
        for (ClassicMember each : List.of(member, reconnected)) {
            each.runningInfo = "{'mqTable':{{'queueId':0}:{}},'subscriptionSet':"
                    + "[{'topic':'orders','subString':'*','subVersion':20}],'more':1}";
            Nodes.await("the messages", () -> pull(each, 0, "subVersion", "20").code() == 0);
            assertThat(each.received(307)).isPositive();
        }
    }

    @Test
    void aSkipReachesAConsumerThatHasPrefetchedToTheEnd() throws Exception {
        ClassicMember stuck = registered(connect(1, "a", "stuck", TOPIC).join(), "stuck");
        assertThat(pull(stuck, 0).number("nextBeginOffset")).isEqualTo(MESSAGES);

        client.admin().resetOffset("stuck", TOPIC, StartFrom.latest());

        assertMoved(pull(stuck, MESSAGES, "commitOffset", "0"), MESSAGES);
        assertThat(pull(stuck, MESSAGES, "commitOffset", "0").code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    @Test
    void ofTwoWaitingPullsOfAQueueOnlyOneIsMoved() throws Exception {
        ClassicMember retaken = registered(connect(1, "a", "retaken", TOPIC).join(), "retaken");
        assertThat(pull(retaken, 0).number("nextBeginOffset")).isEqualTo(MESSAGES);
        // A client that drops a queue and takes it again does not cancel its first pull.
        retaken.beginPull(MESSAGES, 25_000);
        retaken.beginPull(MESSAGES, 25_000);
        retaken.committed();

        client.admin().resetOffset("retaken", TOPIC, StartFrom.earliest());

        assertThat(List.of(retaken.nextResponse().code(), retaken.nextResponse().code()))
                .containsExactly(ResponseCode.PULL_OFFSET_MOVED, ResponseCode.FLOW_CONTROL);
        assertMoved(pull(retaken, MESSAGES), 0);
        assertThat(pull(retaken, 0).code()).isZero();
    }

    @Test
    void aRecreatedTopicIsReadFromItsStart() throws Exception {
        create("again", 2);
        ClassicMember push = registered(connect(1, "a", "pushing", "again").join(), "pushing");
        ClassicMember lite = connect(1, "b", "lite", "again");
        assertThat(pull(push, 0).number("nextBeginOffset")).isEqualTo(2);
        assertThat(pull(lite, 0, "sysFlag", "20").number("nextBeginOffset")).isEqualTo(2);

        client.admin().deleteTopic("again");
        create("again", MESSAGES);

        push.commitOneWay(2);
        assertThat(push.committed()).isZero();
        ClassicMember elsewhere = connect(2, "a", "pushing", "again").join();
        assertMoved(pull(elsewhere, 2, "commitOffset", "2"), 0);
        assertThat(pull(elsewhere, 0).code()).isZero();
        assertThat(pull(elsewhere, 2).code()).isZero();

        assertMoved(pull(lite, 2, "sysFlag", "20"), 0);
        assertThat(pull(lite, 0, "sysFlag", "20").code()).isZero();
    }

    @Test
    void aMovedLitePullConsumerDoesNotCommitItsOldOffset() throws Exception {
        create("moved", 2);
        ClassicMember lite = connect(1, "a", "rewound", "moved");
        lite.ask(
                34,
                Map.of(),
                "{'clientID':'a','consumerDataSet':[{'groupName':'rewound','consumeType':'CONSUME_ACTIVELY','subscriptionDataSet':[{'topic':'moved'}]}]}");
        assertThat(pull(registered(lite, "rewound"), 0, "sysFlag", "20").code()).isZero();
        client.admin().deleteTopic("moved");
        create("moved", MESSAGES);

        lite.commitOneWay(2);
        assertMoved(pull(lite, 2, "sysFlag", "20"), 0);
        assertThat(lite.committed()).isZero();
    }

    @Test
    void aBroadcastingConsumerThatReconnectsReadsARecreatedTopicFromItsStart() throws Exception {
        String heartbeat =
                "{'clientID':'a','consumerDataSet':[{'groupName':'all','messageModel':'BROADCASTING','subscriptionDataSet':[{'topic':'news'}]}]}";
        create("news", 2);
        ClassicMember before = connect(1, "a", "all", "news");
        ClassicMember after = connect(1, "a", "all", "news");
        before.ask(34, Map.of(), heartbeat);
        assertThat(pull(before, 0).code()).isZero();
        before.close();
        Nodes.await("it has gone", () -> after.ask(38, Map.of(), "").code() == ResponseCode.SYSTEM_ERROR);
        client.admin().deleteTopic("news");
        create("news", MESSAGES);

        after.ask(34, Map.of(), heartbeat);
        assertMoved(pull(after, 2), 0);
        assertThat(pull(after, 0).code()).isZero();
    }

    @Test
    void aBroadcastingConsumerGetsWhatArrivedBeforeItAskedForTheEnd() throws Exception {
        ClassicMember member = connect(1, "early", "tickers", "quotes");
        member.ask(
                34,
                Map.of(),
                "{'clientID':'early','consumerDataSet':[{'groupName':'tickers','messageModel':'BROADCASTING','consumeFromWhere':'CONSUME_FROM_LAST_OFFSET','subscriptionDataSet':[{'topic':'quotes'}]}]}");
        long subscribedMs = System.currentTimeMillis();
        registered(member, "tickers");
        create("quotes", MESSAGES);
        Nodes.await("a message is later by the partition's clock too", () -> {
            send(member, 10, "quotes", "");
            return offsetAt(member, subscribedMs)
                    < decided(() -> member.ask(30, Map.of(), "")).number("offset");
        });
        long first = offsetAt(member, subscribedMs);
        long end = decided(() -> member.ask(30, Map.of(), "")).number("offset");

        Nodes.await("it is sent back to the first message", () -> {
            Command response = member.ask(11, Map.of("queueOffset", "" + end, "maxMsgNums", "32", "sysFlag", "0"), "");
            assertThat(response.code()).isIn(RETRIED);
            return response.code() == ResponseCode.PULL_RETRY_IMMEDIATELY
                    && response.number("nextBeginOffset") <= first;
        });
        assertThat(pull(member, first).code()).isZero();
        assertThat(pull(member, end).code()).as("only once").isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    @Test
    void everyNodeKnowsWhichOffsetsAreOfADeletedTopic() throws Exception {
        String broadcast =
                "{'clientID':'%s','consumerDataSet':[{'groupName':'caches','messageModel':'BROADCASTING','subscriptionDataSet':[{'topic':'prices'}]}]}";
        create("prices", 2);
        ClassicMember stopped = connect(1, "a", "caches", "prices");
        stopped.ask(34, Map.of(), broadcast.formatted("a"));
        assertThat(pull(registered(stopped, "caches"), 0).code()).isZero();
        client.admin().deleteTopic("prices");
        create("prices", MESSAGES);

        ClassicMember restarted = connect(2, "a", "caches", "prices");
        restarted.ask(34, Map.of(), broadcast.formatted("a"));
        assertMoved(pull(restarted, 2), 0);
        assertThat(pull(restarted, 0).code()).isZero();

        ClassicMember again = connect(3, "a", "caches", "prices");
        again.ask(34, Map.of(), broadcast.formatted("a"));
        assertThat(pull(again, 2).code())
                .as("now its offset is of the new topic")
                .isZero();

        Nodes.await("all messages are in the past", () -> offsetAt(again, System.currentTimeMillis()) == MESSAGES);
        ClassicMember added = connect(3, "b", "caches", "prices");
        added.ask(34, Map.of(), broadcast.formatted("b"));
        long end = decided(() -> added.ask(30, Map.of(), "")).number("offset");
        assertThat(pull(added, end).code()).as("a new member starts at the end").isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    @Test
    void aLitePullConsumerCommitsToARecreatedTopicOnlyWhatItHasPolled() throws Exception {
        ClassicMember lite = connect(1, "a", "polling", "polled");
        lite.ask(
                34,
                Map.of(),
                "{'clientID':'a','consumerDataSet':[{'groupName':'polling','consumeType':'CONSUME_ACTIVELY','subscriptionDataSet':[{'topic':'polled'}]}]}");
        registered(lite, "polling");
        create("polled", 2);
        connect(1, "b", "polling", "other").join();
        Nodes.await(
                "the next report identifies the topic that came after the subscription",
                () -> apiOf(cluster.node(1))
                                .image()
                                .group("polling")
                                .orElseThrow()
                                .seen()
                                .get("polled")
                                .uid()
                        != 0);
        client.admin().deleteTopic("polled");
        create("polled", MESSAGES);
        Callable<Long> commit = () ->
                decided(() -> lite.ask(15, Map.of("commitOffset", "2"), "")).number("offset");

        assertThat(commit.call()).as("this node has not served its old pulls").isZero();
        assertMoved(pull(lite, 2, "sysFlag", "20"), 0);
        assertThat(pull(lite, 0, "sysFlag", "20").code()).isZero();
        String cache =
                "{'mqTable':{{'queueId':1,'topic':'polled'}:{'cachedMsgCount':0},{'queueId':0,'topic':'polled'}:{'cachedMsgCount':3,'cachedMsgMinOffset':%d}}}";
        lite.runningInfo = cache.formatted(0);
        pull(lite, MESSAGES, "sysFlag", "20");
        assertThat(commit.call()).isZero();

        lite.runningInfo = cache.formatted(2);
        Nodes.await("the commit counts", () -> {
            pull(lite, MESSAGES, "sysFlag", "20");
            return commit.call() == 2;
        });
    }

    @Test
    void aStartTimeDoesNotApplyInAYoungQueue() throws Exception {
        ClassicMember member = connect(1, "a", "since", TOPIC);
        member.ask(
                34,
                Map.of(),
                "{'clientID':'a','consumerDataSet':[{'groupName':'since','consumeFromWhere':'CONSUME_FROM_TIMESTAMP'}]}");
        assertThat(decided(() -> member.ask(14, Map.of(), "")).number("offset", -1))
                .isZero();
    }

    @Test
    void nestedFiltersDoNotStallBesideAPullConsumer() throws Exception {
        create("nested", 0);
        String heartbeat =
                "{'clientID':'%s','consumerDataSet':[{'groupName':'nested','consumeType':'%s','subscriptionDataSet':[{'topic':'nested','subString':'%s'}]}]}";
        ClassicMember push = connect(1, "a", "nested", "nested");
        ClassicMember puller = connect(1, "b", "nested", "nested");
        push.ask(34, Map.of(), heartbeat.formatted("a", "CONSUME_PASSIVELY", "a"));
        puller.ask(34, Map.of(), heartbeat.formatted("b", "CONSUME_ACTIVELY", "*"));
        for (String tag : List.of("a", "b", "a")) {
            send(push, 310, "nested", "TAGS\u0001" + tag);
        }
        long end = decided(() -> push.ask(30, Map.of(), "")).number("offset");

        assertThat(pull(push, 0).number("nextBeginOffset")).isEqualTo(end);
        Map<String, String> onlyB = Map.of("queueOffset", "0", "maxMsgNums", "32", "sysFlag", "4", "subscription", "b");
        assertThat(decided(() -> puller.ask(11, onlyB, "")).number("nextBeginOffset"))
                .isEqualTo(end);
        decided(() -> puller.ask(15, Map.of("commitOffset", "" + end), ""));
        assertThat(decided(() -> push.ask(14, Map.of(), "")).number("offset"))
                .as("the pull consumer announces all tags, but has read only one")
                .isZero();
    }

    @Test
    void aThrottledPullIsNoEmptyQueue() throws Exception {
        client.admin().setQuota(new Quota(Quota.Kind.GROUP, "slow", 0, 0, 1, 0));
        ClassicMember member = connect(1, "a", "slow", TOPIC).join();
        List<Integer> codes = new ArrayList<>();
        Nodes.await("a pull is throttled", () -> {
            Command response = member.pull(0);
            codes.add(response.code());
            return response.code() == ResponseCode.PULL_NOT_FOUND
                    || String.valueOf(response.remark()).contains("QUOTA_EXCEEDED");
        });
        assertThat(codes).endsWith(ResponseCode.FLOW_CONTROL);
    }

    @Test
    void membersWithDifferentTopicsReadAllQueuesOnce() throws Exception {
        ClassicMember old = connect(1, "old", "mixed", TOPIC).join();
        ClassicMember wider = connect(1, "new", "mixed", TOPIC);
        wider.ask(
                34,
                Map.of(),
                "{'clientID':'new','consumerDataSet':[{'groupName':'mixed','subscriptionDataSet':[{'topic':'orders'},{'topic':'other'}]}]}");
        assertThat(new String(decided(() -> wider.ask(38, Map.of(), "")).body(), UTF_8))
                .contains("[\"new\"]");

        assertThat(pull(old, 0).code()).isZero();
        decided(() -> old.ask(15, Map.of("commitOffset", "3"), ""));
        wider.commitOneWay(MESSAGES);
        Nodes.await("the other follows the committed offset", () -> {
            Command standby = wider.pull(0);
            assertThat(standby.body()).isEmpty();
            return standby.number("nextBeginOffset", 0) == 3;
        });

        old.leave();
        assertThat(pull(wider, 3).code()).isZero();
    }

    @Test
    void membersWithUnrelatedFiltersEachReadAllQueues() throws Exception {
        create("tagged", 0);
        ClassicMember a = connect(1, "a", "split", "tagged");
        ClassicMember b = connect(1, "b", "split", "tagged");
        String heartbeat =
                "{'clientID':'%1$s','consumerDataSet':[{'groupName':'split','subscriptionDataSet':[{'topic':'tagged','subString':'%1$s'}]}]}";
        a.ask(34, Map.of(), heartbeat.formatted("a"));
        b.ask(34, Map.of(), heartbeat.formatted("b"));
        send(a, 310, "tagged", "TAGS\u0001b");
        send(a, 310, "tagged", "TAGS\u0001a");
        assertThat(new String(decided(() -> b.ask(38, Map.of(), "")).body(), UTF_8))
                .contains("[\"b\"]");

        for (ClassicMember each : List.of(a, b)) {
            assertThat(decided(() -> each.ask(14, Map.of(), "")).number("offset"))
                    .isZero();
            assertThat(each.lock("raftmq")).isTrue();
            Command pulled = pull(each, 0);
            assertThat(pulled.code()).isZero();
            each.commitOneWay(pulled.number("nextBeginOffset"));
            decided(() -> each.ask(14, Map.of(), ""));
        }
    }

    @Test
    void aRetryWaitsForAMemberThatWantsItsOriginal() throws Exception {
        String retries = "%RETRY%turns";
        String heartbeat =
                "{'clientID':'%s','consumerDataSet':[{'groupName':'turns','subscriptionDataSet':[{'topic':'%s'},{'topic':'%s'}]}]}";
        ClassicMember a = connect(1, "a", "turns", retries);
        ClassicMember b = connect(1, "b", "turns", retries);
        a.ask(34, Map.of(), heartbeat.formatted("a", TOPIC, retries));
        b.ask(34, Map.of(), heartbeat.formatted("b", "other", retries));
        send(registered(a, "turns"), 310, retries, "RETRY_TOPIC\u0001other");
        Nodes.await(
                "the topic is known",
                () -> apiOf(cluster.node(1)).image().topic(retries).isPresent());

        Nodes.await("the first member waits", () -> {
            Command waiting = a.pull(0);
            assertThat(waiting.body()).isEmpty();
            return waiting.number("nextBeginOffset", -1) == 0;
        });
        assertThat(a.lock("raftmq")).isTrue();
        assertThat(b.lock("raftmq")).isTrue();
        assertThat(pull(b, 0).code()).isZero();
        decided(() -> b.ask(15, Map.of("commitOffset", "1"), ""));
        Nodes.await("it follows the commit", () -> a.pull(0).number("nextBeginOffset", 0) == 1);

        send(a, 310, retries, "RETRY_TOPIC\u0001other");
        Nodes.await(
                "both topics are registered",
                () -> apiOf(cluster.node(1))
                        .image()
                        .group("turns")
                        .filter(group -> group.sets().topics().contains("other"))
                        .isPresent());
        b.leave();
        Nodes.await("it waits while the other restarts", () -> {
            Command waiting = a.pull(1);
            assertThat(waiting.body()).isEmpty();
            return waiting.number("maxOffset", 0) >= 2;
        });
        b.ask(34, Map.of(), heartbeat.formatted("b", "other", retries));
        assertThat(pull(b, 1).code()).isZero();
    }

    @Test
    void pullConsumersWithOverlappingTopicsLeaveNoQueueUnread() throws Exception {
        String heartbeat =
                "{'clientID':'%s','consumerDataSet':[{'groupName':'%s','consumeType':'CONSUME_ACTIVELY','subscriptionDataSet':[{'topic':'orders','subVersion':%d}%s]}]}";
        for (String kind : List.of("subscribed", "assigned", "plain")) {
            boolean lite = !kind.equals("plain");
            boolean rebalances = kind.equals("subscribed");
            String group = "overlap-" + kind;
            ClassicMember old = connect(1, "old", group, TOPIC);
            ClassicMember wider = connect(1, "new", group, TOPIC);
            wider.runningInfo = "{'properties':{'defaultLitePullConsumerImpl':'Impl@1'%s}}"
                    .formatted(rebalances ? ",'messageQueueListener':'Listener@1'" : "");
            old.ask(34, Map.of(), heartbeat.formatted("old", group, lite ? 1 : 0, ""));
            wider.ask(34, Map.of(), heartbeat.formatted("new", group, lite ? 1 : 0, ",{'topic':'other'}"));

            assertThat(new String(decided(() -> wider.ask(38, Map.of(), "")).body(), UTF_8))
                    .contains("[\"new\"]");
            assertThat(pull(old, 0, "sysFlag", "4").code()).isZero();
            Nodes.await(
                    "only a consumer that rebalances stands by",
                    () -> wider.pull(0).code() == (rebalances ? ResponseCode.PULL_RETRY_IMMEDIATELY : 0));
        }
    }

    @Test
    void aPushConsumerWithConfiguredQueuesDoesNotStandBy() throws Exception {
        String heartbeat =
                "{'clientID':'%s','consumerDataSet':[{'groupName':'configured','consumeType':'CONSUME_PASSIVELY','subscriptionDataSet':[{'topic':'orders'}%s]}]}";
        ClassicMember old = connect(1, "old", "configured", TOPIC);
        ClassicMember wider = connect(1, "new", "configured", TOPIC);
        wider.runningInfo =
                "{'properties':{'allocateMessageQueueStrategy':'rebalance.AllocateMessageQueueByConfig@1'}}";
        old.ask(34, Map.of(), heartbeat.formatted("old", ""));
        wider.ask(34, Map.of(), heartbeat.formatted("new", ",{'topic':'other'}"));

        Nodes.await("it receives messages", () -> wider.pull(0).code() == 0);
    }

    @Test
    void oneIdTwiceInAGroupIsReportedWhileItLasts() throws Exception {
        connect(1, "twin", "twins", TOPIC).join();
        ClassicMember first = connect(2, "twin", "twins", TOPIC).join();
        assertThat(client.admin().groupRefusals("twins"))
                .as("one process on two nodes")
                .isEmpty();

        ClassicMember second = connect(2, "twin", "twins", TOPIC).join();
        first.join();
        Nodes.await(
                "the report",
                () -> client.admin().groupRefusals("twins").stream()
                        .anyMatch(row -> row.advice().contains("setInstanceName")));

        second.close();
        Nodes.await(
                "the report ends", () -> client.admin().groupRefusals("twins").isEmpty());
    }

    @Test
    void aRefusedOneWayCommitIsShownOnEveryNode() throws Exception {
        String reason = "commit: offset 99 is not between";
        ClassicMember member =
                registered(connect(2, "<i>a</i>", "dropped", TOPIC).join(), "dropped");
        member.commitOneWay(99);

        for (String path : List.of("/api/v1/groups/dropped", "/groups/dropped", "/")) {
            Nodes.await(path, () -> get(3, path).contains(reason));
        }
        assertThat(get(3, "/groups/dropped")).doesNotContain("<i>a");
        assertThat(get(2, "/metrics"))
                .contains("raftmq_hidden_refusals_total{kind=\"commit\",protocol=\"rocketmq\"} 1.0");
        Nodes.await(
                "the finding",
                () -> client.admin().diagnose().findings().stream()
                        .anyMatch(finding -> finding.problem().contains(reason)));
    }

    @Test
    void havingNoOffsetYetIsNoRefusal() throws Exception {
        ClassicMember member = connect(1, "a", "fresh", TOPIC).join();
        assertThat(decided(() -> member.ask(14, Map.of("setZeroIfNotFound", "false"), ""))
                        .code())
                .isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        assertThat(client.admin().groupRefusals("fresh"))
                .noneMatch(row -> row.reason().contains("no offset"));
    }

    private static String get(int node, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + cluster.node(node).httpPort() + path);
        return HTTP.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static void create(String topic, int messages) throws Exception {
        long uid = cluster.createTopic(topic, 1);
        cluster.awaitPreferredLeader(uid);
        for (int node = 1; node <= 3; node++) {
            BrokerNode each = cluster.node(node);
            Nodes.await(
                    "the topic is known", () -> apiOf(each).image().topic(uid).isPresent());
        }
        try (Producer producer = client.producer()) {
            for (int i = 0; i < messages; i++) {
                producer.send(Message.of(topic, "m".getBytes(UTF_8)));
            }
        }
    }

    private ClassicMember connect(int node, String id, String group, String topic) throws IOException {
        ClassicMember member = new ClassicMember(cluster.node(node), id, group, topic);
        connections.add(member);
        return member;
    }

    private ClassicMember producer(int node, String id, String group) throws IOException {
        ClassicMember producer = connect(node, id, group, TOPIC);
        producer.ask(34, Map.of(), "{'clientID':'%s','producerDataSet':[{'groupName':'%s'}]}".formatted(id, group));
        return producer;
    }

    private static ClassicMember subscribe(ClassicMember member, String group, String tags, long version)
            throws IOException {
        String subscription = "{'topic':'orders','subString':'%s','subVersion':%d}".formatted(tags, version);
        member.ask(
                34,
                Map.of(),
                "{'clientID':'a','consumerDataSet':[{'groupName':'%s','subscriptionDataSet':[%s]}]}"
                        .formatted(group, subscription));
        return member;
    }

    private static ClassicMember registered(ClassicMember member, String group) throws Exception {
        Nodes.await(
                "the group is registered",
                () -> client.admin().describeGroup(group).isPresent());
        return member;
    }

    private static void send(ClassicMember from, int code, String topic, String properties) throws Exception {
        Command response = decided(() -> from.ask(
                code,
                Map.of("producerGroup", "shop", "topic", topic, "bornTimestamp", "1", "properties", properties),
                "x"));
        assertThat(response.code()).as(response.remark()).isZero();
    }

    private static Command pull(ClassicMember member, long offset) throws Exception {
        return pull(member, offset, "sysFlag", "0");
    }

    private static Command pull(ClassicMember member, long offset, String field, String value) throws Exception {
        Map<String, String> fields =
                new HashMap<>(Map.of("queueOffset", "" + offset, "maxMsgNums", "32", "sysFlag", "0"));
        fields.put(field, value);
        return decided(() -> {
            Command response = member.ask(11, fields, "");
            if (response.code() == ResponseCode.PULL_RETRY_IMMEDIATELY) {
                assertThat(response.number("nextBeginOffset"))
                        .as("nothing is skipped")
                        .isEqualTo(offset);
            }
            return response;
        });
    }

    private static long offsetAt(ClassicMember member, long timeMs) throws Exception {
        return decided(() -> member.ask(29, Map.of("timestamp", "" + timeMs), ""))
                .number("offset");
    }

    private static Command decided(Callable<Command> request) throws Exception {
        Command[] response = new Command[1];
        Nodes.await("a response that is not retried", () -> {
            response[0] = request.call();
            return !RETRIED.contains(response[0].code());
        });
        return response[0];
    }

    private static void assertMoved(Command response, long to) {
        assertThat(response.code()).as(response.remark()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(response.number("nextBeginOffset")).isEqualTo(to);
    }
}
