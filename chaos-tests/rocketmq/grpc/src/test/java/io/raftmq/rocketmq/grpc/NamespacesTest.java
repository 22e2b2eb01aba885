package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.PROVIDER;
import static io.raftmq.rocketmq.grpc.Fixture.await;
import static io.raftmq.rocketmq.grpc.Fixture.body;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.Admin;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.Broker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Two namespaces with equal names, before and after {@code rocketmq.namespaces} is turned on. */
class NamespacesTest {
    @AutoClose
    private final Broker broker = Broker.start("namespaces", 3, "rocketmq.transaction-check-interval=1s");

    private final List<AutoCloseable> clients = new ArrayList<>();

    @AfterEach
    void closeClients() throws Exception {
        Fixture.closeTogether(clients);
    }

    @Test
    void aClashIsReportedUntilTheSettingSeparatesThem() throws Exception {
        Admin admin = keep(RaftMqClient.connect(broker.bootstrap())).admin();
        for (String topic : List.of("orders", "legacy", "prod%orders", "test%orders")) {
            admin.createTopic(topic, 1, TopicSettings.defaults());
        }
        admin.alterGroup(
                "test%billing",
                GroupSettings.unchanged().withMaxAttempts(2).withRetry(RetryPolicy.fixed(Duration.ofMillis(200))));
        Producer prod = producer("prod");
        Producer test = producer("test");
        DefaultMQProducer classicProd = classic(each -> each.setNamespaceV2("prod"));
        DefaultMQProducer classicTest = classic(each -> each.setNamespaceV2("test"));
        Set<String> ofTest = ConcurrentHashMap.newKeySet();
        keep(PROVIDER.newPushConsumerBuilder()
                .setClientConfiguration(in("test"))
                .setConsumerGroup("billing")
                .setSubscriptionExpressions(Map.of("orders", FilterExpression.SUB_ALL))
                .setMessageListener(message -> {
                    ofTest.add(describe(message));
                    return body(message).equals("bad") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
                })
                .build());
        await("both clashes are reported", () -> {
            prod.send(message("shared").build());
            test.send(message("shared").build());
            classicProd.send(new Message("legacy", new byte[1]));
            classicTest.send(new Message("legacy", new byte[1]));
            String log = broker.logs();
            return Stream.of("orders", "legacy")
                    .allMatch(topic -> log.lines()
                            .anyMatch(line ->
                                    line.contains("topic '" + topic + "'") && line.contains("share this topic")));
        });
        await("a shared message", () -> ofTest.contains("orders shared"));

        assertThatThrownBy(() -> broker.raftmq("config", "set", "rocketmq.namespaces=true", "--node", "1"))
                .hasMessageContaining("same on all nodes");
        assertThat(broker.raftmq("config", "set", "rocketmq.namespaces=true")).contains("under their old names");

        assertThatThrownBy(() -> classicProd.send(new Message("legacy", new byte[1])))
                .hasStackTraceContaining("use setNamespace instead");
        test.send(message("bad").build());
        prod.send(message("plain").build());
        prod.send(message("checked").build(), prod.beginTransaction());
        prod.recallMessage(
                "orders",
                prod.send(message("recalled")
                                .setDeliveryTimestamp(System.currentTimeMillis() + 3_600_000)
                                .build())
                        .getRecallHandle());
        classic(each -> each.setNamespace("prod")).send(new Message("orders", "classic".getBytes(UTF_8)));
        assertThat(consume("prod", "billing", "orders", 3))
                .containsOnly("orders plain", "orders checked", "orders classic");
        await("the running consumer has moved", () -> ofTest.contains("orders bad"));
        assertThat(consume("test", "audit", "%DLQ%billing", 1)).containsOnly("%DLQ%billing bad");
        assertThat(ofTest).containsOnly("orders shared", "orders bad");
        assertThat(admin.describeGroup("prod%billing")).isPresent();
    }

    private Set<String> consume(String namespace, String group, String topic, int count) throws Exception {
        SimpleConsumer consumer = keep(PROVIDER.newSimpleConsumerBuilder()
                .setClientConfiguration(in(namespace))
                .setConsumerGroup(group)
                .setAwaitDuration(Duration.ofSeconds(1))
                .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                .build());
        Set<String> received = new HashSet<>();
        await(count + " messages of " + topic, () -> {
            for (MessageView message : consumer.receive(count, Duration.ofSeconds(30))) {
                received.add(describe(message));
                consumer.changeInvisibleDuration(message, Fixture.LONG);
                consumer.ack(message);
            }
            return received.size() >= count;
        });
        return received;
    }

    private Producer producer(String namespace) throws Exception {
        return keep(PROVIDER.newProducerBuilder()
                .setClientConfiguration(in(namespace))
                .setTopics("orders")
                .setTransactionChecker(half -> half.getTopic().equals("orders")
                        ? TransactionResolution.COMMIT
                        : TransactionResolution.ROLLBACK)
                .build());
    }

    private DefaultMQProducer classic(Consumer<DefaultMQProducer> settings) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("producers");
        ClientSettings.configure(producer, broker.nameServers());
        producer.setInstanceName("namespaces" + clients.size());
        settings.accept(producer);
        producer.start();
        clients.add(producer::shutdown);
        return producer;
    }

    private ClientConfiguration in(String namespace) {
        return ClientSettings.grpc(String.join(";", broker.values("grpc")))
                .enableSsl(false)
                .setNamespace(namespace)
                .build();
    }

    private static MessageBuilder message(String body) {
        return PROVIDER.newMessageBuilder().setTopic("orders").setBody(body.getBytes(UTF_8));
    }

    private static String describe(MessageView message) {
        return message.getTopic() + " " + body(message);
    }

    private <C extends AutoCloseable> C keep(C client) {
        clients.add(client);
        return client;
    }
}
