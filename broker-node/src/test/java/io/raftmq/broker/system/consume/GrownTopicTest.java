package io.raftmq.broker.system.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.Message;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A topic gets more partitions while a group is subscribed to it that consumes only what is new. */
@Tag("cluster")
class GrownTopicTest {
    private final Set<String> seen = ConcurrentHashMap.newKeySet();

    @ParameterizedTest
    @EnumSource(names = "BROADCAST", mode = EnumSource.Mode.EXCLUDE)
    void nothingIsMissedInNewPartitions(PushMode mode, @TempDir Path dir) throws Exception {
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir, Map.of()))) {
            node.createTopic("t");
            try (RaftMqClient client = connect(node);
                    PushConsumer consumer = consumer(client, group().mode(mode))) {
                Nodes.await("the group has begun", () -> {
                    client.producer().send(message(0, "first"));
                    return seen.contains("first");
                });
                consumer.close();
                client.admin().alterTopic("t", 3, TopicSettings.defaults());
            }
            // While nobody of the group is there, and by who knows of the new partitions before it does.
            try (RaftMqClient client = connect(node)) {
                client.producer().send(message(1, "second"));
                client.producer().send(message(2, "third"));
                try (PushConsumer consumer = consumer(client, group().mode(mode))) {
                    Nodes.await(consumer + " has all", () -> seen.containsAll(Set.of("second", "third")));
                }
            }
        }
    }

    @Test
    void aReturningBroadcastMemberReadsWhatWasCreatedMeanwhileAndANewOneDoesNot(@TempDir Path dir) throws Exception {
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir, Map.of()));
                RaftMqClient client = connect(node)) {
            node.createTopic("t");
            consumer(client, group().subscribe("later").broadcast("one")).close();
            client.admin().alterTopic("t", 2, TopicSettings.defaults());
            node.createTopic("later");
            client.producer().send(message(1, "grown"));
            client.producer().send(Message.builder("later").body("created").build());

            try (PushConsumer returning =
                    consumer(client, group().subscribe("later").broadcast("one"))) {
                Nodes.await(returning + " has both", () -> seen.containsAll(Set.of("grown", "created")));
            }
            seen.clear();
            try (PushConsumer fresh =
                    consumer(client, group().subscribe("later").broadcast("two").threads(1))) {
                client.producer().send(message(1, "new"));
                Nodes.await(fresh + " has the new one", () -> seen.contains("new"));
            }
            assertThat(seen).containsExactly("new");
        }
    }

    @Test
    void aBroadcastMemberThatIsThereMissesNothing(@TempDir Path dir) throws Exception {
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir, Map.of()))) {
            node.createTopic("t");
            try (RaftMqClient client = connect(node);
                    PushConsumer consumer = consumer(client, group().broadcast("one"))) {
                Nodes.await("the member has begun", () -> {
                    client.producer().send(message(0, "first"));
                    return seen.contains("first");
                });
                client.admin().alterTopic("t", 2, TopicSettings.defaults());
                try (RaftMqClient other = connect(node)) {
                    other.producer().send(message(1, "second"));
                }
                Nodes.await(consumer + " has it", () -> seen.contains("second"));
            }
        }
    }

    private static PushConsumerOptions.Builder group() {
        return PushConsumerOptions.builder("g").subscribe("t");
    }

    private static RaftMqClient connect(SingleNode node) {
        return RaftMqClient.connect(ClientOptions.builder("127.0.0.1:" + node.node.clientPort())
                .metadataMaxAge(Duration.ofSeconds(1))
                .build());
    }

    private static Message message(int partition, String body) {
        return Message.builder("t").partition(partition).body(body).build();
    }

    private PushConsumer consumer(RaftMqClient client, PushConsumerOptions.Builder options) {
        PushConsumer consumer = client.pushConsumer(options.build(), message -> {
            seen.add(message.bodyAsString());
            return ConsumeResult.SUCCESS;
        });
        consumer.start();
        return consumer;
    }
}
