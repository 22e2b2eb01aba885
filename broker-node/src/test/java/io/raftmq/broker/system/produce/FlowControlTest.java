package io.raftmq.broker.system.produce;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.Admin;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.Quota;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamConsumer;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Quotas from the command to the bucket on three nodes, one of which goes. */
@Tag("cluster")
class FlowControlTest {
    @RegisterExtension
    static final SharedCluster cluster = new SharedCluster(3, Map.of());

    private RaftMqClient client;
    private final String topic = cluster.name("t");

    @BeforeEach
    void connect() {
        client = RaftMqClient.connect(
                ClientOptions.builder(cluster.bootstrap()).clientId("loader").build());
    }

    @AfterEach
    void deleteQuotas() {
        client.admin().listQuotas().forEach(quota -> client.admin().deleteQuota(quota.kind(), quota.name()));
        client.close();
    }

    @Test
    void aProducerIsSlowedToItsQuotaAlsoByTheNextLeader() throws Exception {
        long uid = cluster.createTopic(topic, 1);
        Admin admin = client.admin();
        Quota quota = new Quota(Quota.Kind.TOPIC, topic, 20, 0, 0, 0);
        setQuota(quota);
        assertThat(admin.listQuotas()).containsExactly(quota);
        cluster.stop(cluster.leaderOf(uid));
        long begin = System.nanoTime();
        try (Producer producer = client.producer()) {
            for (int i = 0; i < 50; i++) {
                producer.send(Message.of(topic, new byte[10]));
            }
        }
        assertThat(Duration.ofNanos(System.nanoTime() - begin))
                .as("50 messages at 20 a second, 20 of them at once")
                .isGreaterThan(Duration.ofMillis(1_400));
        admin.deleteQuota(Quota.Kind.TOPIC, topic);
        assertThat(admin.listQuotas()).isEmpty();
    }

    @Test
    void aQuotaIsOfTheWholeClusterHoweverManyNodesLead() throws Exception {
        cluster.createTopic(topic, 6);
        setQuota(new Quota(Quota.Kind.TOPIC, topic, 30, 0, 0, 0));
        long begin = System.nanoTime();
        try (Producer producer = client.producer()) {
            for (int i = 0; i < 120; i++) {
                producer.send(Message.builder(topic)
                        .partition(i % 6)
                        .body("message " + i)
                        .build());
            }
        }
        assertThat(Duration.ofNanos(System.nanoTime() - begin))
                .as("120 messages at 30 a second, 30 of them at once")
                .isGreaterThan(Duration.ofMillis(2_500));
    }

    @Test
    void aSendThatAReplicaRefusesBecauseItDoesNotLeadUsesNoQuota() throws Exception {
        long uid = cluster.createTopic(topic, 1);
        cluster.awaitPreferredLeader(uid);
        BrokerNode follower = cluster.node(cluster.leaderOf(uid) % 3 + 1);
        client.admin().setQuota(new Quota(Quota.Kind.TOPIC, topic, 0, 1, 0, 0));
        Nodes.await(
                "the follower has the quota and its replica",
                () -> !apiOf(follower).image().quotas().isEmpty()
                        && follower.view().partitions().get(new GroupId(uid, 0)) != null);

        ProduceRequest request = ProduceRequest.newBuilder().setTopicUid(uid).build();
        byte[] hoursOfQuota = WireProbe.batch(BatchHeader.NO_PRODUCER, 0, new byte[32 << 10]);
        try (WireProbe probe = new WireProbe(follower.clientPort())) {
            for (int i = 0; i < 2; i++) {
                assertThat(probe.ask(ApiKey.PRODUCE, request, hoursOfQuota).code())
                        .isEqualTo(ErrorCode.NOT_LEADER);
            }
        }
    }

    @Test
    void whoCannotWaitIsToldWhy() throws Exception {
        cluster.awaitPreferredLeader(cluster.createTopic(topic, 1));
        setQuota(new Quota(Quota.Kind.CLIENT, "loader", 1, 0, 0, 0));
        ProducerOptions impatient =
                ProducerOptions.builder().deliveryTimeout(Duration.ofSeconds(5)).build();
        try (Producer producer = client.producer(impatient)) {
            // The first that is counted takes more than a minute's worth, so no later one is let in within its
            // patience.
            List<Message> many = Collections.nCopies(100, Message.of(topic, new byte[10]));
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1_000; i++) {
                            producer.sendBatch(many);
                        }
                    })
                    .isInstanceOfSatisfying(
                            RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.QUOTA_EXCEEDED));
        }
        assertThatThrownBy(() -> client.admin().setQuota(new Quota(Quota.Kind.GROUP, "g", 5, 0, 0, 0)))
                .isInstanceOfSatisfying(
                        RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.INVALID_ARGUMENT));
    }

    @Test
    void aGroupReceivesNoFasterThanItsQuota() throws Exception {
        cluster.awaitPreferredLeader(cluster.createTopic(topic, 1)); // each leader counts for itself
        setQuota(new Quota(Quota.Kind.GROUP, "g", 0, 0, 10, 0));
        try (Producer producer = client.producer();
                SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("g")
                        .subscribe(topic)
                        .startFrom(StartFrom.earliest())
                        .build())) {
            for (int i = 0; i < 40; i++) {
                producer.send(Message.of(topic, new byte[10]));
            }
            Set<MessageId> received = new HashSet<>();
            long begin = System.nanoTime();
            while (received.size() < 40) {
                consumer.receive(10, Duration.ofSeconds(30), Duration.ofSeconds(5))
                        .forEach(message -> received.add(message.id()));
            }
            assertThat(Duration.ofNanos(System.nanoTime() - begin))
                    .as("40 messages at 10 a second, some at once")
                    .isGreaterThan(Duration.ofMillis(1_500));
        }
    }

    @Test
    void soDoesOneThatReadsByOffsetOrReadsDeadLetters() throws Exception {
        cluster.awaitPreferredLeader(cluster.createTopic(topic, 1));
        setQuota(new Quota(Quota.Kind.GROUP, "stream", 0, 0, 10, 0));
        setQuota(new Quota(Quota.Kind.GROUP, "auditor", 0, 0, 10, 0));
        StreamConsumerOptions streaming = StreamConsumerOptions.builder("stream")
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .build();
        PushConsumerOptions rejecting = PushConsumerOptions.builder("billing")
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .build();
        try (Producer producer = client.producer();
                StreamConsumer stream = client.streamConsumer(streaming);
                PushConsumer billing = client.pushConsumer(rejecting, message -> ConsumeResult.DEAD_LETTER)) {
            for (int i = 0; i < 40; i++) {
                producer.send(Message.of(topic, new byte[10]));
            }
            billing.start();
            Nodes.await(
                    "all are dead",
                    () -> client.admin()
                                    .deadLetters("billing", DeadLetterFilter.all(), null, 100)
                                    .letters()
                                    .size()
                            == 40);
            long begin = System.nanoTime();
            receive(40, () -> stream.poll(Duration.ofSeconds(5)));
            producer.send(Message.of(topic, new byte[10]));
            receive(1, () -> stream.poll(Duration.ofSeconds(5)));
            assertThat(Duration.ofNanos(System.nanoTime() - begin))
                    .as("40 messages at 10 a second before the last one")
                    .isGreaterThan(Duration.ofMillis(2_000));
        }
        try (SimpleConsumer auditor = client.simpleConsumer(SimpleConsumerOptions.builder("auditor")
                .subscribe("%DLQ%billing")
                .startFrom(StartFrom.earliest())
                .build())) {
            long begin = System.nanoTime();
            receive(40, () -> auditor.receive(10, Duration.ofSeconds(30), Duration.ofSeconds(5)));
            assertThat(Duration.ofNanos(System.nanoTime() - begin))
                    .as("40 dead letters at 10 a second, some at once")
                    .isGreaterThan(Duration.ofMillis(1_500));
        }
    }

    /** Adds a quota, and returns once every node enforces it. */
    private void setQuota(Quota quota) throws Exception {
        client.admin().setQuota(quota);
        int quotas = client.admin().listQuotas().size();
        for (int id = 1; id <= 3; id++) {
            BrokerNode node = cluster.node(id);
            Nodes.await(
                    "node " + id + " has the quota",
                    () -> apiOf(node).image().quotas().size() == quotas);
        }
    }

    private static void receive(int messages, Supplier<List<MessageView>> receiving) {
        for (int received = 0; received < messages; ) {
            received += receiving.get().size();
        }
    }
}
