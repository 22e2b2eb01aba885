package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.LONG;
import static io.raftmq.rocketmq.grpc.Fixture.admin;
import static io.raftmq.rocketmq.grpc.Fixture.await;
import static io.raftmq.rocketmq.grpc.Fixture.body;
import static io.raftmq.rocketmq.grpc.Fixture.receive;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.ProducerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamConsumerOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Native, classic and gRPC clients on one topic. */
class MixedClientsTest {
    private static final List<String> ALL =
            List.of("native/paid/order-1/eu", "classic/paid/order-1/eu", "grpc/paid/order-1/eu");

    @AutoClose
    private final Fixture fixture = new Fixture();

    @Test
    void eachKindOfConsumerReadsWhatEachKindOfProducerSent() throws Exception {
        SimpleConsumer grpc = fixture.partitions(1).simple();

        fixture.producer()
                .send(fixture.message("grpc")
                        .setTag("paid")
                        .setKeys("order-1")
                        .addProperty("region", "eu")
                        .build());
        sendClassic();
        try (var producer =
                Fixture.nativeClient().producer(ProducerOptions.builder().build())) {
            producer.send(io.raftmq.client.Message.builder(fixture.topic)
                    .body("native")
                    .tag("paid")
                    .key("order-1")
                    .property("region", "eu")
                    .build());
        }

        assertThat(receive(grpc, 3, LONG))
                .map(each -> line(
                        body(each),
                        each.getTag().orElseThrow(),
                        String.join(" ", each.getKeys()),
                        each.getProperties()))
                .containsExactlyInAnyOrderElementsOf(ALL);
        assertThat(readNative()).containsExactlyInAnyOrderElementsOf(ALL);
        assertThat(readClassic()).containsExactlyInAnyOrderElementsOf(ALL);
        assertThat(IntStream.rangeClosed(1, Fixture.broker().values("grpc").size())
                        .boxed()
                        .flatMap(node -> admin().listClients(node).stream()))
                .anySatisfy(client -> {
                    assertThat(client.protocol()).isEqualTo("grpc");
                    assertThat(client.software()).startsWith("JAVA");
                    assertThat(client.groups()).containsExactly(fixture.group);
                });
    }

    private void sendClassic() throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("classic_producers");
        ClientSettings.configure(producer, Fixture.broker().nameServers());
        producer.start();
        try {
            var message = new org.apache.rocketmq.common.message.Message(
                    fixture.topic, "paid", "order-1", "classic".getBytes(UTF_8));
            message.putUserProperty("region", "eu");
            producer.send(message);
        } finally {
            producer.shutdown();
        }
    }

    private List<String> readClassic() throws Exception {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(fixture.group + "_classic");
        ClientSettings.configure(consumer, Fixture.broker().nameServers());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.start();
        try {
            consumer.assign(consumer.fetchMessageQueues(fixture.topic));
            List<String> lines = new ArrayList<>();
            await("the classic consumer", () -> {
                consumer.poll(200)
                        .forEach(each -> lines.add(line(
                                new String(each.getBody(), UTF_8),
                                each.getTags(),
                                each.getKeys(),
                                each.getProperties())));
                return lines.size() >= ALL.size();
            });
            return lines;
        } finally {
            consumer.shutdown();
        }
    }

    private List<String> readNative() throws Exception {
        List<String> lines = new ArrayList<>();
        try (var consumer = Fixture.nativeClient()
                .streamConsumer(StreamConsumerOptions.builder(fixture.group + "_native")
                        .subscribe(fixture.topic)
                        .startFrom(StartFrom.earliest())
                        .build())) {
            await("the native consumer", () -> {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(each -> lines.add(line(
                                each.bodyAsString(), each.tag(), String.join(" ", each.keys()), each.properties())));
                return lines.size() >= ALL.size();
            });
        }
        return lines;
    }

    private static String line(String body, String tag, String keys, Map<String, String> properties) {
        return String.join("/", body, tag, keys, properties.get("region"));
    }
}
