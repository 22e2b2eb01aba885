package io.raftmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.cli.RaftMqCli;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Sends numbered messages, each in a log entry of its own, and tells which of them arrive. */
record Orders(RaftMqClient client) implements AutoCloseable {
    static Orders at(BrokerNode node) {
        return new Orders(RaftMqClient.connect("127.0.0.1:" + node.clientPort()));
    }

    static String body(String topic, int number) {
        return topic + "#" + number + ".";
    }

    static List<Integer> numbersIn(String text) {
        return Pattern.compile("[a-z]#(\\d+)\\.")
                .matcher(text)
                .results()
                .map(match -> Integer.valueOf(match.group(1)))
                .toList();
    }

    void create(String topic, int messages) {
        client.admin().createTopic(topic, 1, TopicSettings.defaults());
        send(topic, 0, messages);
    }

    void send(String topic, int from, int to) {
        try (Producer producer = client.producer()) {
            for (int number = from; number < to; number++) {
                producer.send(Message.builder(topic)
                        .tag("paid")
                        .key("k")
                        .body(body(topic, number) + " ".repeat(600))
                        .build());
            }
        }
    }

    /** Reads partition 0 by offset until the message {@code last} has come. Each message must be at the offset of its number. */
    List<Integer> pull(String topic, int last) throws Exception {
        List<Integer> numbers = new ArrayList<>();
        try (PullConsumer consumer = client.pullConsumer(PullConsumerOptions.defaults())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seek(new TopicPartition(topic, 0), 0);
            Nodes.await("message " + last + " of " + topic, () -> {
                for (MessageView message : consumer.poll(Duration.ofMillis(200))) {
                    assertThat(numbersIn(new String(message.body(), UTF_8))).containsExactly((int) message.offset());
                    numbers.add((int) message.offset());
                }
                return numbers.contains(last);
            });
        }
        return numbers;
    }

    /** Receives and acks so many messages in a new shared group. */
    List<Integer> receive(String topic, int count) throws Exception {
        List<Integer> numbers = new ArrayList<>();
        try (SimpleConsumer consumer = consumer("of-" + topic, topic)) {
            Nodes.await(count + " messages of " + topic, () -> {
                for (MessageView message : consumer.receive(32, Duration.ofHours(1), Duration.ofMillis(200))) {
                    numbers.addAll(numbersIn(new String(message.body(), UTF_8)));
                    consumer.ack(message);
                }
                return numbers.size() >= count;
            });
        }
        return numbers;
    }

    SimpleConsumer consumer(String group, String topic) {
        return client.simpleConsumer(SimpleConsumerOptions.builder(group)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .build());
    }

    static List<MessageView> lease(SimpleConsumer consumer, int count) throws Exception {
        List<MessageView> leased = new ArrayList<>();
        Nodes.await(count + " leases", () -> {
            leased.addAll(consumer.receive(count - leased.size(), Duration.ofHours(1), Duration.ofMillis(200)));
            return leased.size() == count;
        });
        return leased;
    }

    /** Runs a command against the node, checks its exit status, and returns what it printed. */
    static String command(BrokerNode node, int status, String words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int exit = RaftMqCli.run(out, out, (words + " -b 127.0.0.1:" + node.clientPort()).split(" "));
        assertThat(exit).as(out.toString(UTF_8)).isEqualTo(status);
        return out.toString(UTF_8);
    }

    @Override
    public void close() {
        client.close();
    }
}
