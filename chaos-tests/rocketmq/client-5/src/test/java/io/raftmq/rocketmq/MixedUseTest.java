package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.collect;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** RocketMQ's clients and RaftMQ's own on the same topics. */
@Execution(ExecutionMode.CONCURRENT)
class MixedUseTest {
    private static final String BODY = "größer als 4 KiB ".repeat(2_000);
    private static final String SHARDING_KEY = "__SHARDINGKEY";

    private static Class<?> nativeSide;

    private final Clients clients = new Clients();
    private final String topic = name("mixed");

    @BeforeAll
    static void loadTheNativeClient() throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ has no native side");
        URL[] tests = {Broker.class.getProtectionDomain().getCodeSource().getLocation()};
        nativeSide = new URLClassLoader(tests, BrokerLoader.get()).loadClass("io.raftmq.rocketmq.NativeSide");
    }

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void aNativeConsumerReadsWhatARocketMqProducerSent() throws Exception {
        DefaultMQProducer producer = clients.producer();
        List<Map<String, Object>> expected = new ArrayList<>();
        for (CompressionType type : CompressionType.values()) {
            Message sent = message(topic, "paid", BODY);
            sent.setKeys(List.of("order-1", "customer-7"));
            sent.putUserProperty("región", "eu");
            sent.setFlag(5);
            MessageAccessor.putProperty(sent, SHARDING_KEY, "customer-7");
            SendResult result = SendTest.compressing(producer, type).send(sent);
            Map<String, Object> fields = fields(Map.of("región", "eu"));
            fields.put("place", result.getMessageQueue().getQueueId() + "/" + result.getQueueOffset());
            fields.put("uniqueId", result.getMsgId());
            expected.add(fields);
        }

        List<Map<String, Object>> read = callNative("read", Integer.class, expected.size());

        assertThat(read).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void aRocketMqConsumerReadsWhatANativeProducerSent() throws Exception {
        List<String> places = callNative("send", Map.class, fields(Map.of("región", "eu", "unfit", "a\u0002b")));

        List<MessageExt> received = collect(clients.pushConsumer(name("readers"), topic, "paid"));
        await("a message for each compression", () -> received.size() >= places.size());

        assertThat(received)
                .map(each -> each.getQueueId() + "/" + each.getQueueOffset())
                .containsExactlyInAnyOrderElementsOf(places);
        assertThat(received).map(MessageExt::getMsgId).doesNotHaveDuplicates();
        assertThat(bodies(received)).containsOnly(BODY);
        assertThat(received).allSatisfy(found -> {
            assertThat(found.getTags()).isEqualTo("paid");
            assertThat(found.getKeys()).isEqualTo("order-1 customer-7");
            assertThat(found.getFlag()).isEqualTo(5);
            assertThat(found.getProperties())
                    .containsEntry("región", "eu")
                    .containsEntry(SHARDING_KEY, "customer-7")
                    .as("RocketMQ's format separates properties with U+0002")
                    .doesNotContainKey("unfit");
        });
    }

    private static Map<String, Object> fields(Map<String, String> properties) {
        return new HashMap<>(Map.of(
                "body",
                BODY,
                "tag",
                "paid",
                "messageGroup",
                "customer-7",
                "flag",
                5,
                "keys",
                List.of("order-1", "customer-7"),
                "properties",
                properties));
    }

    @SuppressWarnings("unchecked")
    private <T> List<T> callNative(String method, Class<?> type, Object argument) throws Exception {
        return (List<T>) BrokerLoader.inside(() -> nativeSide
                .getMethod(method, String.class, String.class, type)
                .invoke(null, Broker.shared().bootstrap(), topic, argument));
    }
}
