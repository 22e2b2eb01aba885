package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.LONG;
import static io.raftmq.rocketmq.grpc.Fixture.admin;
import static io.raftmq.rocketmq.grpc.Fixture.bodies;
import static io.raftmq.rocketmq.grpc.Fixture.receive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.client.GroupSettings;
import io.raftmq.client.RetryPolicy;
import io.raftmq.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The Java client's simple consumer. */
class SimpleConsumerTest {
    @AutoClose
    private final Fixture fixture = new Fixture();

    @Test
    void aMessageReturnsWhenItsInvisibleTimeEndsWhateverTheRetryPolicy() throws Exception {
        admin().alterGroup(fixture.group, GroupSettings.unchanged().withRetry(RetryPolicy.fixed(LONG)));
        SimpleConsumer consumer = fixture.partitions(2).simple();
        fixture.producer().send(fixture.message("again").build());

        MessageView first = receive(consumer, 1, Duration.ofSeconds(1)).get(0);
        MessageView second = receive(consumer, 1, LONG).get(0);
        assertThatThrownBy(() -> consumer.ack(first)).hasMessageContaining("40013");
        consumer.changeInvisibleDuration(second, Duration.ofSeconds(1));
        MessageView third = receive(consumer, 1, LONG).get(0);
        consumer.changeInvisibleDuration(third, LONG);
        consumer.ack(third);

        assertThat(List.of(first, second, third))
                .map(MessageView::getDeliveryAttempt)
                .containsExactly(1, 2, 3);
        fixture.awaitAcked();
    }

    @Test
    void aNewGroupReadsAYoungTopicFromItsStartAndGetsWhatPassesItsFilter() throws Exception {
        Producer producer = fixture.partitions(1).producer();
        producer.send(fixture.message("old").setTag("a").addProperty("n", "9").build());
        SimpleConsumer byTag = fixture.simple(fixture.group, fixture.topic, new FilterExpression("a||c"));
        SimpleConsumer bySql = fixture.simple(
                fixture.group + "_sql", fixture.topic, new FilterExpression("n > 1", FilterExpressionType.SQL92));

        int n = 0;
        for (String tag : List.of("a", "b", "c")) {
            producer.send(
                    fixture.message(tag).setTag(tag).addProperty("n", "" + ++n).build());
        }

        assertThat(bodies(receive(byTag, 3, LONG))).containsExactly("old", "a", "c");
        assertThat(bodies(receive(bySql, 3, LONG))).containsExactly("old", "b", "c");
    }

    @Test
    void aMessageGroupArrivesAsABatchInOrder() throws Exception {
        Producer producer = fixture.partitions(1).producer();
        List<String> sent = List.of("created", "paid", "shipped");
        for (String body : sent) {
            producer.send(fixture.message(body).setMessageGroup("order").build());
        }
        // Nothing is acked, so a second receive could not add to the first.
        assertThat(bodies(receive(fixture.simple(), sent.size(), LONG))).isEqualTo(sent);
    }

    @Test
    void aTopicAddedAtRunTimeMissesNothingBesideAnotherFilter() throws Exception {
        SimpleConsumer old = fixture.partitions(1).simple(fixture.group, fixture.topic, new FilterExpression("a"));
        SimpleConsumer adding = fixture.simple(fixture.group, fixture.topic + "_first", FilterExpression.SUB_ALL);
        adding.subscribe(fixture.topic, new FilterExpression("n > 4.0", FilterExpressionType.SQL92));
        adding.unsubscribe(fixture.topic + "_first");
        // A slow node responds before it has subscribed.
        Fixture.await(
                "the subscription",
                () -> admin().describeGroup(fixture.group)
                        .orElseThrow()
                        .conflicts()
                        .toString()
                        .contains("not known yet"));

        Producer producer = fixture.producer();
        producer.send(fixture.message("new").addProperty("n", "5f").build());
        producer.send(fixture.message("old").setTag("a").build());

        assertThat(bodies(receive(old, 1, LONG))).containsExactly("old");
        assertThat(bodies(receive(adding, 1, LONG))).containsExactly("new");
    }

    @Test
    void connectionsWithoutReceivesDoNotKeepAFormerFilter() throws Exception {
        assumeTrue(Simulation.isActive(), "needs virtual time");
        Fixture.broker();
        Thread.sleep(2_000); // until the nodes know each other's addresses
        SimpleConsumer consumer = fixture.partitions(1).simple(fixture.group, fixture.topic, new FilterExpression("a"));
        assertThat(consumer.receive(1, LONG)).isEmpty();
        List<String> former = admin().describeGroup(fixture.group).orElseThrow().members();

        consumer.subscribe(fixture.topic, new FilterExpression("b"));
        assertThat(consumer.receive(1, LONG)).isEmpty();
        Thread.sleep(10_000); // a heartbeat of each connection

        assertThat(admin().describeGroup(fixture.group).orElseThrow().members())
                .hasSize(1)
                .isNotEqualTo(former);
    }

    @Test
    void membersWithDifferentFiltersGetTheirOwnMessages() throws Exception {
        SimpleConsumer old = fixture.partitions(1).simple(fixture.group, fixture.topic, new FilterExpression("a"));
        assertThat(old.receive(1, LONG)).isEmpty();
        SimpleConsumer changed = fixture.simple(fixture.group, fixture.topic, new FilterExpression("b"));

        assertThat(changed.receive(1, LONG)).isEmpty();
        Producer producer = fixture.producer();
        producer.send(fixture.message("old").setTag("a").build());
        producer.send(fixture.message("new").setTag("b").build());

        assertThat(bodies(receive(changed, 1, LONG))).containsExactly("new");
        assertThat(bodies(receive(old, 1, LONG))).containsExactly("old");
    }
}
