package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.apiOf;
import static io.raftmq.broker.NodeInternals.servicesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.client.Admin;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.DeleteGroupRequest;
import io.raftmq.client.wire.proto.FetchOffsetRequest;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.Subscription;
import io.raftmq.client.wire.proto.TransferLeaderRequest;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Groups of RocketMQ clients on three nodes, and what native clients see of them. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClassicGroupsTest {
    private static final String TOPIC = "orders";
    private static final int MESSAGES = 5;

    private static TestCluster cluster;
    private static RaftMqClient client;
    private static long uid;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(
                dir,
                3,
                Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0", "rocketmq.group-start", "latest"));
        uid = cluster.createTopic(TOPIC, 1);
        cluster.awaitPreferredLeader(uid);
        client = RaftMqClient.connect(
                ClientOptions.builder("127.0.0.1:" + cluster.node(1).clientPort())
                        .build());
        try (Producer producer = client.producer()) {
            for (int number = 0; number < MESSAGES; number++) {
                producer.send(Message.of(TOPIC, new byte[number + 1]));
            }
        }
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static ClassicMember member(int node, String id, String group) throws IOException {
        return new ClassicMember(cluster.node(node), id, group, TOPIC).join();
    }

    /** Gets only the notices about its group. Push consumers also get those of fast failover when a node leaves or returns. */
    private static ClassicMember pullConsumer(int node, String group, String topic) throws IOException {
        return new ClassicMember(cluster.node(node), group, group, topic).join("CONSUME_ACTIVELY");
    }

    private static String metrics(int node) throws IOException {
        try (InputStream in = URI.create(
                        "http://127.0.0.1:" + cluster.node(node).httpPort() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void awaitMembers(String group, String... ids) throws Exception {
        Nodes.await(
                "the members of " + group,
                () -> client.admin()
                        .describeGroup(group)
                        .filter(known -> known.members().equals(List.of(ids)))
                        .isPresent());
    }

    @Test
    @Order(0)
    void aStartAtATimeHoldsWhenOnlyAnotherNodeHasTheHeartbeat() throws Exception {
        try (ClassicMember heard = new ClassicMember(cluster.node(2), "t", "since", TOPIC);
                ClassicMember asking = new ClassicMember(cluster.node(1), "t", "since", TOPIC)) {
            heard.ask(
                    34,
                    Map.of(),
                    "{'clientID':'t','consumerDataSet':[{'groupName':'since','consumeFromWhere':'CONSUME_FROM_TIMESTAMP'}]}");
            Nodes.await(
                    "node 1 lists the member",
                    () -> asking.ask(38, Map.of(), "").code() == 0);
            assertThat(asking.ask(14, Map.of(), "").code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
            heard.leave();
        }
    }

    @Test
    @Order(1)
    void nativeToolsDescribeResetCloneAndDeleteAGroup() throws Exception {
        Admin admin = client.admin();
        try (ClassicMember member = member(2, "a", "billing")) {
            awaitMembers("billing", "a");
            member.commitOneWay(3);
            assertThat(member.committed()).isEqualTo(3);
            assertThat(admin.listGroups()).contains("billing");
            for (int node = 1; node <= 3; node++) {
                assertThat(admin.listClients(node))
                        .filteredOn(connected -> connected.protocol().equals("rocketmq"))
                        .extracting(connected -> connected.clientId() + connected.groups())
                        .isEqualTo(node == 2 ? List.of("a[billing]") : List.of());
            }
            assertThat(admin.describeGroup("billing").orElseThrow().classic()).isTrue();
            assertThat(admin.groupProgress("billing", TOPIC).get(0).lag()).isEqualTo(2);
            Nodes.await(
                    "the lag metric",
                    () -> metrics(cluster.leaderOf(uid)).contains("raftmq_group_lag{group=\"billing\"} 2.0"));

            admin.cloneGroup("billing", "twin");
            try (ClassicMember twin = member(3, "b", "twin")) {
                assertThat(twin.committed()).isEqualTo(3);
                assertThat(twin.pull(3).code()).isZero();
            }

            member.beginPull(MESSAGES, 25_000);
            admin.resetOffset("billing", TOPIC, StartFrom.earliest());
            Command moved = member.response();
            assertThat(moved.code()).isEqualTo(21);
            assertThat(moved.number("nextBeginOffset")).isZero();
            member.commitOneWay(MESSAGES);
            assertThat(member.committed()).isZero();
        }
        awaitMembers("billing");
        Nodes.await(
                "the group is deleted",
                () -> !cluster.ask(
                                ApiKey.DELETE_GROUP,
                                DeleteGroupRequest.newBuilder()
                                        .setGroup("billing")
                                        .build())
                        .failed());
        assertThat(admin.listGroups()).doesNotContain("billing");
    }

    @Test
    @Order(2)
    void theLastCommitOfALeavingMemberIsFoundThroughAnotherNode() throws Exception {
        int follower = cluster.leaderOf(uid) % 3 + 1;
        try (ClassicMember next = member(cluster.leaderOf(uid), "next", "leaving")) {
            try (ClassicMember leaving = member(follower, "leaving", "leaving")) {
                leaving.commitOneWay(4);
                leaving.leave();
            }
            assertThat(next.committed()).isEqualTo(4);
        }
    }

    @Test
    @Order(2)
    void aPushConsumerWithAnOffsetOfADeletedTopicSkipsNothing() throws Exception {
        try (ClassicMember member = member(1, "a", "stale")) {
            Command moved = member.pull(1_000);
            assertThat(moved.code()).isEqualTo(21);
            assertThat(moved.number("nextBeginOffset")).isZero();

            member.commitOneWay(2);
            assertThat(member.pull(1_000).number("nextBeginOffset")).isEqualTo(2);
        }
    }

    @Test
    @Order(2)
    void aOneWayCommitIsStoredByItselfForAReaderAndWhenItsMemberLeaves() throws Exception {
        try (ClassicMember member = member(cluster.leaderOf(uid) % 3 + 1, "a", "deferring")) {
            awaitMembers("deferring", "a");
            member.commitOneWay(1);
            assertThat(member.committed()).isEqualTo(1);

            member.commitOneWay(2);
            Nodes.await("the deadline", () -> atLeader(leader -> stored(leader, "deferring") == 2));

            defer(member, "deferring", 3);
            var query = FetchOffsetRequest.newBuilder().setGroup("deferring").setTopicUid(uid);
            var services = servicesOf(cluster.node(1));
            assertThat(services.callAsNode(services.loops().next(), Request.of(ApiKey.FETCH_OFFSET, query.build()))
                            .get()
                            .header()
                            .getOffset())
                    .isEqualTo(3);

            member.commitOneWay(4);
            member.leave();
            assertThat(atLeader(leader -> stored(leader, "deferring") == 4)).isTrue();
        }
    }

    @Test
    @Order(9)
    void aOneWayCommitSurvivesAHandover() throws Exception {
        int leader = cluster.leaderOf(uid);
        int next = cluster.isRunning(leader % 3 + 1) ? leader % 3 + 1 : (leader + 1) % 3 + 1;
        try (ClassicMember member = member(next, "a", "moving")) {
            awaitMembers("moving", "a");
            member.commitOneWay(0);
            assertThat(member.committed()).isZero();
            defer(member, "moving", 1);

            // The request is refused if the leader balance has begun the same transfer.
            cluster.askUntilDecided(
                    ApiKey.TRANSFER_LEADER,
                    TransferLeaderRequest.newBuilder()
                            .setTopic(TOPIC)
                            .setNodeId(next)
                            .build());
            Nodes.await("the handover", () -> cluster.leaderOf(uid) == next);

            assertThat(member.committed()).isEqualTo(1);
        }
    }

    /** Returns once the leader has the commit, without making it store it. */
    private static void defer(ClassicMember member, String group, long offset) throws Exception {
        member.commitOneWay(offset);
        Nodes.await(
                "the commit arrives",
                () -> atLeader(leader ->
                        leader.leader().deferredOffsets().contains(group) || stored(leader, group) == offset));
    }

    private static long stored(LeaderContext leader, String group) {
        return leader.machine().groups().committed(group).offset();
    }

    private static boolean atLeader(Predicate<LeaderContext> condition) throws Exception {
        CompletableFuture<Boolean> holds = new CompletableFuture<>();
        cluster.node(cluster.leaderOf(uid))
                .view()
                .partitions()
                .get(new GroupId(uid, 0))
                .whileLeading(leader -> holds.complete(condition.test(leader)));
        return holds.completeOnTimeout(false, 10, TimeUnit.SECONDS).get();
    }

    @Test
    @Order(3)
    void aGroupServesOneKindOfClient() throws Exception {
        SubscribeRequest subscribe = SubscribeRequest.newBuilder()
                .setGroup("native")
                .setMember("m")
                .addSubscriptions(Subscription.newBuilder().setTopic(TOPIC))
                .build();
        assertThat(cluster.askUntilDecided(ApiKey.SUBSCRIBE, subscribe).failed())
                .isFalse();
        try (ClassicMember intruder = member(cluster.metaLeader(), "a", "native");
                ClassicMember member = member(1, "b", "classic")) {
            assertThat(intruder.pull(0).remark()).contains("is used by native");
            awaitMembers("classic", "b");
            assertThat(cluster.ask(
                                    ApiKey.SUBSCRIBE,
                                    subscribe.toBuilder().setGroup("classic").build())
                            .failed())
                    .isTrue();
            assertThat(member.ask(200_050, Map.of("maxMsgNums", "1", "invisibleTime", "60000"), "")
                            .remark())
                    .contains("has members that pull");
        }
    }

    @Test
    @Order(5)
    void aRetryTopicCanBeLockedBeforeItExists() throws Exception {
        try (ClassicMember retries = new ClassicMember(cluster.node(1), "a", "g", "%RETRY%g");
                ClassicMember missing = new ClassicMember(cluster.node(1), "b", "g", "missing")) {
            assertThat(retries.lock("raftmq")).isTrue();
            assertThat(missing.lock("raftmq")).isFalse();
        }
    }

    @Test
    @Order(5)
    void startPositionsFollowTheRequestsOptions() throws Exception {
        try (ClassicMember member = member(1, "a", "starting")) {
            assertThat(member.committed()).as("a young queue").isZero();
            assertThat(member.ask(14, Map.of("setZeroIfNotFound", "false"), "").code())
                    .isEqualTo(22);
            String future = "" + Long.MAX_VALUE;
            assertThat(member.ask(29, Map.of("timestamp", future, "boundaryType", "LOWER"), "")
                            .number("offset"))
                    .isEqualTo(MESSAGES);
            assertThat(member.ask(29, Map.of("timestamp", future, "boundaryType", "UPPER"), "")
                            .number("offset"))
                    .isEqualTo(MESSAGES - 1);
        }
    }

    @Test
    @Order(5)
    void membersAreToldWhenTheirTopicIsCreated() throws Exception {
        try (ClassicMember member = pullConsumer(1, "early", "later")) {
            Nodes.await("the notice of its own join", () -> member.notices() == 1);
            cluster.createTopic("later", 1);
            Nodes.await("two more notices", () -> member.notices() >= 3);
        }
    }

    @Test
    @Order(6)
    void aMetadataFailoverCausesNoRebalance() throws Exception {
        int leader = cluster.metaLeader();
        try (ClassicMember member = pullConsumer(leader % 3 + 1, "steady", TOPIC)) {
            awaitMembers("steady", "steady");
            Nodes.await("the notice of its own join", () -> member.notices() == 1);
            cluster.stop(leader);
            awaitMembers("steady", "steady");
            assertThat(member.notices()).isEqualTo(1);
        }
        cluster.start(leader);
    }

    /** Only the partition loses its quorum. A node without a majority would close the connection. */
    @Test
    @Order(7)
    void withoutAQuorumNoRenewalIsGrantedOrDenied() throws Exception {
        long pair = client.admin()
                .createTopic("pair", 1, TopicSettings.defaults().withReplicationFactor(2))
                .uid();
        List<Integer> replicas = cluster.partition(pair).getReplicasList();
        BrokerNode staying = cluster.node(replicas.get(0));
        Nodes.await("the topic", () -> apiOf(staying).image().topic(pair).isPresent());
        try (ClassicMember owner = new ClassicMember(staying, "owner", "renewing", "pair").join()) {
            assertThat(owner.lock("raftmq")).isTrue();
            cluster.stop(replicas.get(1));

            assertThat(owner.tryLock().code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        }
        cluster.start(replicas.get(1));
    }

    @Test
    @Order(8)
    void aLockSurvivesALeaderChangeAndFencesOthers() throws Exception {
        cluster.awaitPreferredLeader(uid);
        int leader = cluster.leaderOf(uid);
        int second = leader % 3 + 1;
        int third = second % 3 + 1;
        try (ClassicMember owner = member(second, "owner", "ledger");
                ClassicMember rival = member(third, "rival", "ledger")) {
            assertThat(owner.lock("raftmq")).isTrue();
            assertThat(rival.lock("raftmq-2")).isFalse();
            cluster.stop(leader);

            assertThat(rival.lock("raftmq")).isFalse();
            assertThat(owner.lock("raftmq-2")).isTrue();
            assertThat(rival.pull(0).remark()).contains("client owner holds the lock");
            rival.commitOneWay(MESSAGES);
            assertThat(rival.committed()).isZero();

            owner.commitOneWay(2);
            owner.unlockOneWay();
            Nodes.await("the lock is released", () -> rival.lock("raftmq"));
            assertThat(rival.committed()).isEqualTo(2);
        }
    }
}
