package io.raftmq.rocketmq;

import io.raftmq.client.Compression;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamConsumer;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.client.TopicSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * RaftMQ's own client. It needs other versions of Netty and Protobuf than RocketMQ's, so {@link MixedUseTest} loads this class
 * separately and exchanges only JDK types with it: a message is a map of its fields.
 */
public final class NativeSide {
    private static final Duration DEADLINE = Duration.ofSeconds(120);

    private NativeSide() {}

    /** Sends the message once with each compression, and returns each copy's partition and offset as text. */
    @SuppressWarnings("unchecked")
    public static List<String> send(String bootstrap, String topic, Map<String, Object> fields) {
        Message.Builder message = Message.builder(topic)
                .body((String) fields.get("body"))
                .tag((String) fields.get("tag"))
                .messageGroup((String) fields.get("messageGroup"))
                .flag((Integer) fields.get("flag"));
        ((List<String>) fields.get("keys")).forEach(message::key);
        ((Map<String, String>) fields.get("properties")).forEach(message::property);
        List<String> places = new ArrayList<>();
        try (RaftMqClient client = RaftMqClient.connect(bootstrap)) {
            client.admin().createTopic(topic, 1, TopicSettings.defaults());
            for (Compression compression : Compression.values()) {
                try (Producer producer = client.producer(
                        ProducerOptions.builder().compression(compression).build())) {
                    SendReceipt receipt = producer.send(message.build());
                    places.add(receipt.partition() + "/" + receipt.offset());
                }
            }
        }
        return places;
    }

    /** Reads a topic from its beginning until it has {@code count} messages, or the deadline has passed. */
    public static List<Map<String, Object>> read(String bootstrap, String topic, Integer count) {
        List<Map<String, Object>> messages = new ArrayList<>();
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        try (RaftMqClient client = RaftMqClient.connect(bootstrap);
                StreamConsumer consumer = client.streamConsumer(StreamConsumerOptions.builder(topic + "_native")
                        .subscribe(topic)
                        .startFrom(StartFrom.earliest())
                        .build())) {
            while (messages.size() < count && System.nanoTime() - deadline < 0) {
                consumer.poll(Duration.ofMillis(200)).forEach(view -> messages.add(fields(view)));
            }
        }
        return messages;
    }

    private static Map<String, Object> fields(MessageView view) {
        return Map.of(
                "place", view.partition() + "/" + view.offset(),
                "uniqueId", String.valueOf(view.uniqueId()),
                "body", view.bodyAsString(),
                "tag", String.valueOf(view.tag()),
                "messageGroup", String.valueOf(view.messageGroup()),
                "flag", view.flag(),
                "keys", view.keys(),
                "properties", view.properties());
    }
}
