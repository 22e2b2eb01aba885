package io.raftmq.broker.system.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ack window against a real partition, which counts a failed attempt only for the first message of a message group. */
@Tag("cluster")
class FifoAckWindowTest {
    private static final int GROUPS = 5;
    private static final int MESSAGES_EACH = 40;

    @TempDir
    Path dir;

    private static boolean failsOnce(int number) {
        return number % 10 == 7;
    }

    @Test
    void aFailureInsideAWindowCountsAsAnAttemptAndKeepsTheOrder() throws Exception {
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir.resolve("data"), Map.of()));
                RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + node.node.clientPort());
                Producer producer = client.producer()) {
            node.createTopic("t");
            List<String> expected = new ArrayList<>();
            for (int number = 0; number < MESSAGES_EACH; number++) {
                for (int group = 0; group < GROUPS; group++) {
                    var unused = producer.sendAsync(Message.builder("t")
                            .messageGroup("group-" + group)
                            .body(Integer.toString(number))
                            .build());
                }
                expected.add(number + ", attempt 1");
                if (failsOnce(number)) {
                    expected.add(number + ", attempt 2");
                }
            }
            producer.flush();

            Map<String, List<String>> seen = new ConcurrentHashMap<>();
            PushConsumerOptions options = PushConsumerOptions.builder("g")
                    .subscribe("t")
                    .startFrom(StartFrom.earliest())
                    .retryDelays(List.of(Duration.ZERO))
                    .ackDelay(Duration.ofMillis(1))
                    .messageGroupAckWindow(8)
                    .build();
            PushConsumer consumer = client.pushConsumer(options, message -> {
                int number = Integer.parseInt(message.bodyAsString());
                seen.computeIfAbsent(String.valueOf(message.messageGroup()), group -> new CopyOnWriteArrayList<>())
                        .add(number + ", attempt " + message.attempt());
                return failsOnce(number) && message.attempt() == 1 ? ConsumeResult.RETRY : ConsumeResult.SUCCESS;
            });
            consumer.start();
            Nodes.await("all acked", () -> consumer.stats().acked() >= GROUPS * MESSAGES_EACH);
            assertThat(seen.values()).hasSize(GROUPS).containsOnly(expected);
        }
    }
}
