package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.LONG;
import static io.raftmq.rocketmq.grpc.Fixture.admin;
import static io.raftmq.rocketmq.grpc.Fixture.bodies;
import static io.raftmq.rocketmq.grpc.Fixture.body;
import static io.raftmq.rocketmq.grpc.Fixture.receive;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.DeadLetterFilter;
import io.raftmq.simulation.Simulation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The Java client's push consumer. */
class PushConsumerTest {
    @AutoClose
    private final Fixture fixture = new Fixture();

    private final List<MessageView> received = new CopyOnWriteArrayList<>();

    @Test
    void twoMembersShareConcurrentSendsToMorePartitionsThanQueues() throws Exception {
        fixture.partitions(10);
        fixture.push(this::accept);
        fixture.push(this::accept);
        Producer producer = fixture.producer();
        List<String> sent = IntStream.range(0, 500).mapToObj(i -> "m" + i).toList();
        List<Long> terms = leaderTerms();

        sent.subList(0, 20)
                .forEach(body ->
                        producer.sendAsync(fixture.message(body).build()).join());
        sent.subList(20, 500).stream()
                .map(body -> producer.sendAsync(fixture.message(body).build()))
                .toList()
                .forEach(CompletableFuture::join);

        fixture.awaitAcked();
        assertThat(bodies(received)).hasSameElementsAs(sent);
        // On a busy machine a leader can change, and lose the leases that it has not committed.
        if (Simulation.isActive() || terms.equals(leaderTerms())) {
            assertThat(bodies(received)).doesNotHaveDuplicates();
        }
        assertThat(admin().groupProgress(fixture.group, fixture.topic)).allMatch(each -> each.endOffset() > 0);
        var group = admin().describeGroup(fixture.group).orElseThrow();
        assertThat(group.settings().maxAttempts()).isEqualTo(17);
        if (Simulation.isActive()) {
            assertThat(group.members()).hasSize(2);
        } else {
            // After an election, the metadata leader learns of the members from their next heartbeats.
            Fixture.await("both members", () -> members().size() == 2);
        }
    }

    private List<String> members() {
        return admin().describeGroup(fixture.group).orElseThrow().members();
    }

    private List<Long> leaderTerms() {
        return admin().describeTopic(fixture.topic).orElseThrow().partitions().stream()
                .map(partition -> partition.leaderTerm())
                .toList();
    }

    @Test
    void aMessageThatKeepsFailingBecomesADeadLetterThatCanBeConsumed() throws Exception {
        fixture.partitions(1).retries(3).push(message -> {
            received.add(message);
            return ConsumeResult.FAILURE;
        });
        SimpleConsumer reader =
                fixture.simple(fixture.group + "_reader", "%DLQ%" + fixture.group, FilterExpression.SUB_ALL);
        Producer producer = fixture.producer();
        producer.send(fixture.message("poison").build());
        producer.send(fixture.message("venom").build());

        List<MessageView> letters = receive(reader, 2, LONG);

        assertThat(bodies(letters)).containsExactlyInAnyOrder("poison", "venom");
        assertThat(received).map(MessageView::getDeliveryAttempt).containsExactlyInAnyOrder(1, 1, 2, 2, 3, 3);
        assertThat(admin().deadLetters(fixture.group, DeadLetterFilter.all(), null, 10)
                        .letters())
                .hasSize(2);
        reader.ack(letters.get(0));
    }

    @Test
    void aFailureHoldsUpOnlyItsMessageGroup() throws Exception {
        fixture.partitions(1).retries(1_000).push(message -> {
            boolean blocked = body(message).equals("a1") && !bodies(received).contains("b2");
            return blocked || (body(message).equals("a2") && message.getDeliveryAttempt() == 1)
                    ? ConsumeResult.FAILURE
                    : accept(message);
        });
        Producer producer = fixture.producer();

        for (String body : List.of("a1", "a2", "a3", "b1", "b2")) {
            producer.send(
                    fixture.message(body).setMessageGroup(body.substring(0, 1)).build());
        }

        fixture.awaitAcked();
        assertThat(bodies(received)).containsExactly("b1", "b2", "a1", "a2", "a3");
    }

    @Test
    void aSlowListenerKeepsItsMessageBeyondTheLease() throws Exception {
        fixture.partitions(1).push(message -> {
            received.add(message);
            // A message with a message group is leased for 10 s.
            return CompletableFuture.supplyAsync(
                            () -> ConsumeResult.SUCCESS,
                            CompletableFuture.delayedExecutor(12, java.util.concurrent.TimeUnit.SECONDS))
                    .join();
        });

        fixture.producer().send(fixture.message("slow").setMessageGroup("a").build());

        fixture.awaitAcked();
        assertThat(received).hasSize(1);
    }

    private ConsumeResult accept(MessageView message) {
        received.add(message);
        return ConsumeResult.SUCCESS;
    }
}
