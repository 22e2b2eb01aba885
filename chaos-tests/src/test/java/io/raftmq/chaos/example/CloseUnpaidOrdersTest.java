package io.raftmq.chaos.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicSettings;
import io.raftmq.example.CloseUnpaidOrders;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class CloseUnpaidOrdersTest {
    @TempDir
    Path dir;

    @Test
    void theExampleClosesWhatWasNotPaidAndNothingElse() throws Exception {
        try (ExampleNode node = new ExampleNode(dir)) {
            node.client().admin().createTopic("order-timeouts", 1, TopicSettings.defaults());
            try (RaftMqClient client = RaftMqClient.connect(node.bootstrap());
                    CloseUnpaidOrders orders = new CloseUnpaidOrders(client, Duration.ofSeconds(10))) {
                orders.place("paid");
                orders.place("unpaid");
                assertThat(orders.pay("paid")).isTrue();
                ExampleNode.await(
                        "the unpaid order is closed", () -> orders.closed().contains("unpaid"));
                assertThat(orders.closed()).containsExactly("unpaid");
                assertThat(orders.pay("unpaid")).isFalse();
            }
        }
    }
}
