package io.raftmq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.Await;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.FakeGroup;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SimpleConsumerTest {
    private static final Duration LEASE = Duration.ofSeconds(30);

    private final FakeCluster cluster = new FakeCluster(2);
    private final RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
    private final FakeCluster.Topic topic = cluster.createTopic("t", 3);
    private final SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("g")
            .subscribe("t")
            .startFrom(StartFrom.earliest())
            .build());

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    private void send(int count) {
        try (Producer producer = client.producer()) {
            for (int i = 0; i < count; i++) {
                var unused = producer.send(
                        Message.builder("t").partition(i % 3).body("m" + i).build());
            }
        }
    }

    private FakeGroup group(int partition) {
        return Objects.requireNonNull(topic.partition(partition).groups.get("g"));
    }

    private static void assertLost(org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.LEASE_EXPIRED));
    }

    @Test
    void aTopicThatWasMadeAnewIsReceivedFromAgain() {
        send(3);
        assertThat(consumer.receive(1, LEASE, Duration.ofSeconds(30))).hasSize(1);
        cluster.deleteTopic("t");
        Await.until("the route is gone", () -> {
            try {
                return consumer.receive(1, LEASE, Duration.ofMillis(10)).isEmpty();
            } catch (RaftMqException e) {
                return e.code() == FailureCode.UNKNOWN_TOPIC;
            }
        });
        cluster.createTopic("t", 3);
        send(3);
        Await.until(
                "its messages",
                () -> !consumer.receive(1, LEASE, Duration.ofMillis(100)).isEmpty());
    }

    /** Both begin with the same offsets and leases. */
    @Test
    void anAckOfADeletedTopicsMessageDoesNotReachTheNextTopicOfItsName() {
        send(1);
        MessageView old = consumer.receive(1, LEASE, Duration.ofSeconds(30)).get(0);
        cluster.deleteTopic("t");
        FakeCluster.Topic next = cluster.createTopic("t", 3);
        send(1);
        List<MessageView> received = new ArrayList<>();
        Await.until("the next topic's message", () -> {
            received.addAll(consumer.receive(1, LEASE, Duration.ofMillis(100)));
            return !received.isEmpty();
        });
        assertThat(received.get(0).lease())
                .extracting(lease -> lease.id())
                .isEqualTo(Objects.requireNonNull(old.lease()).id());
        FakeGroup group = Objects.requireNonNull(next.partition(0).groups.get("g"));
        assertLost(() -> consumer.ack(old));
        assertLost(() -> consumer.retry(old));
        assertThat(group.outstanding()).isEqualTo(1);
        consumer.ack(received.get(0));
        assertThat(group.outstanding()).isZero();
    }

    /** Those that are gone for good do not keep another from being found again. */
    @Test
    void eachOfSeveralTopicsIsLookedForAgain() {
        List<String> made = List.of("a", "b", "c", "d", "e");
        made.forEach(name -> cluster.createTopic(name, 1));
        SimpleConsumerOptions.Builder options =
                SimpleConsumerOptions.builder("several").subscribe("t").startFrom(StartFrom.earliest());
        made.forEach(options::subscribe);
        SimpleConsumer several = client.simpleConsumer(options.build());
        assertThat(several.receive(1, LEASE, Duration.ofMillis(10))).isEmpty();
        made.forEach(cluster::deleteTopic);
        for (int i = 0; i < 20; i++) {
            receivedOf(several);
        }
        cluster.createTopic("c", 1);
        try (RaftMqClient other = RaftMqClient.connect(cluster.bootstrap())) { // this one is not to look it up
            other.producer().send(Message.of("c", new byte[1]));
        }
        Await.until("the message", () -> receivedOf(several).contains("c"));
    }

    private static List<String> receivedOf(SimpleConsumer consumer) {
        try {
            return consumer.receive(1, LEASE, Duration.ofMillis(10)).stream()
                    .map(MessageView::topic)
                    .toList();
        } catch (RaftMqException e) {
            assertThat(e.code()).isEqualTo(FailureCode.UNKNOWN_TOPIC);
            return List.of();
        }
    }

    @Test
    void allPartitionsAreReceivedFromAndAcked() {
        send(30);
        List<MessageView> all = new ArrayList<>();
        while (all.size() < 30) {
            List<MessageView> some = consumer.receive(7, LEASE, Duration.ofSeconds(30));
            assertThat(some).isNotEmpty().hasSizeLessThanOrEqualTo(7);
            all.addAll(some);
        }
        consumer.ack(all);
        assertThat(consumer.receive(7, LEASE, Duration.ofMillis(60))).isEmpty();
        assertThat(group(0).outstanding() + group(1).outstanding() + group(2).outstanding())
                .isZero();
    }

    @Test
    void aFailedMessageComesAgainCounted() {
        send(1);
        MessageView first = consumer.receive(1, LEASE, Duration.ofSeconds(30)).get(0);
        consumer.retry(first, Duration.ZERO);
        MessageView second = consumer.receive(1, LEASE, Duration.ofSeconds(30)).get(0);
        assertThat(second.attempt()).isEqualTo(2);
        assertLost(() -> consumer.ack(first));
        consumer.ack(second);
        assertLost(() -> consumer.ack(second));
    }

    @Test
    void aRenewedLeaseIsTheOneThatCounts() {
        send(1);
        MessageView first = consumer.receive(1, LEASE, Duration.ofSeconds(30)).get(0);
        MessageView renewed = consumer.changeInvisible(first, Duration.ofMinutes(5));
        assertThat(renewed.lease()).isNotEqualTo(first.lease());
        assertLost(() -> consumer.ack(first));
        consumer.ack(renewed);
    }

    @Test
    void whatIsReceivedMayBeSettledWhereItsFutureCompletes() throws Exception {
        send(3);
        // Chained to a future that is complete, all that follows would run on this thread.
        CompletableFuture<Void> chained = new CompletableFuture<>();
        cluster.brokers.forEach(broker -> broker.next(ApiKey.RECEIVE, 1, new Fault.Hold(chained)));
        CompletableFuture<Void> settled = consumer.receiveAsync(1, LEASE, Duration.ofSeconds(30))
                .thenAccept(first -> {
                    consumer.ack(consumer.changeInvisible(first.get(0), LEASE));
                    consumer.retry(
                            consumer.receive(1, LEASE, Duration.ofSeconds(30)).get(0), LEASE);
                    consumer.close();
                });
        chained.complete(null);
        settled.get(30, TimeUnit.SECONDS);
        assertThat(topic.partitions.stream()
                        .flatMap(partition -> partition.groups.values().stream())
                        .mapToInt(FakeGroup::outstanding))
                .as("one acked, one to come again")
                .containsExactlyInAnyOrder(0, 1);
    }

    @Test
    void aMemberThatCouldNotSayThatItLeavesSaysSoLater() {
        send(1);
        assertThat(consumer.receive(1, LEASE, Duration.ofSeconds(30))).hasSize(1);
        cluster.brokers.forEach(broker -> broker.script(
                frame -> frame.api() == ApiKey.UNSUBSCRIBE ? Fault.refuse(ErrorCode.NOT_META_LEADER) : null));
        consumer.close();
        CompletableFuture<Void> told = new CompletableFuture<>();
        cluster.brokers.forEach(broker -> broker.script(frame -> {
            if (frame.api() == ApiKey.UNSUBSCRIBE) {
                told.complete(null);
            }
            return null;
        }));
        Await.until("the group is told", told::isDone);
    }

    /** It would be taken in again, and nobody would get what the group keeps for it. */
    @Test
    void aGoodbyeWaitsForNoRegistrationAndIsRepeatedBehindIt() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        cluster.brokers.forEach(
                broker -> broker.script(frame -> frame.api() == ApiKey.SUBSCRIBE ? new Fault.Hold(answer) : null));
        var unused = consumer.receiveAsync(1, LEASE, Duration.ZERO);
        Await.until("it registers", () -> cluster.count(ApiKey.SUBSCRIBE) == 1);
        consumer.close();
        Await.until("the group is told", () -> cluster.count(ApiKey.UNSUBSCRIBE) == 1);
        answer.complete(null);
        Await.until("the group is told again", () -> cluster.count(ApiKey.UNSUBSCRIBE) == 2);
    }

    @Test
    void anUnknownTopicIsReported() {
        SimpleConsumer lost = client.simpleConsumer(
                SimpleConsumerOptions.builder("g2").subscribe("nowhere").build());
        assertThatThrownBy(() -> lost.receive(1, LEASE, Duration.ofSeconds(1)))
                .isInstanceOfSatisfying(
                        RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.UNKNOWN_TOPIC));
    }
}
