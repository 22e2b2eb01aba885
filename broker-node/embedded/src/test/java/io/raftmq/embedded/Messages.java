package io.raftmq.embedded;

import io.raftmq.client.Message;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Sends to and reads from one topic with the real client. */
final class Messages {
    private Messages() {}

    static void send(String bootstrap, String body) {
        try (RaftMqClient client = RaftMqClient.connect(bootstrap)) {
            client.producer().send(Message.builder("orders").body(body).build());
        }
    }

    /** Waits for at least {@code count} messages. */
    static List<String> read(String bootstrap, int count) {
        try (RaftMqClient client = RaftMqClient.connect(bootstrap);
                PullConsumer consumer =
                        client.pullConsumer(PullConsumerOptions.builder().build())) {
            consumer.assignTopic("orders");
            consumer.assignment().forEach(consumer::seekToBeginning);
            List<String> bodies = new ArrayList<>();
            long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
            while (bodies.size() < count && System.nanoTime() - deadline < 0) {
                consumer.poll(Duration.ofSeconds(1)).forEach(view -> bodies.add(view.bodyAsString()));
            }
            return bodies;
        }
    }
}
