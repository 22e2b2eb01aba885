package io.raftmq.broker.system.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.client.Claims;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.Message;
import io.raftmq.client.MessageListener;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The claims go through a second client, which is closed, until each consumer has been refused twice. */
@Tag("cluster")
class RefusedClaimsTest {
    @TempDir
    Path dir;

    @Test
    void aClaimWithoutAnAnswerCostsNoAttemptAndKeepsTheOrder() throws Exception {
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir.resolve("data"), Map.of()));
                RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + node.node.clientPort());
                Producer producer = client.producer()) {
            node.createTopic("t");
            for (String key : List.of("a", "b")) {
                producer.send(Message.builder("t")
                        .key(key)
                        .messageGroup("one")
                        .body(key)
                        .build());
            }
            Claims unreachable;
            try (RaftMqClient closed = RaftMqClient.connect("127.0.0.1:" + node.node.clientPort())) {
                unreachable = closed.claims();
            }
            for (Queue<String> seen : List.of(
                    consume(client, unreachable, PushMode.SHARED),
                    consume(client, unreachable, PushMode.QUEUE_BOUND))) {
                Nodes.await("both messages are processed", () -> seen.size() == 2);
                assertThat(seen).containsExactly("a, attempt 1", "b, attempt 1");
            }
        }
    }

    private static Queue<String> consume(RaftMqClient client, Claims unreachable, PushMode mode) {
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        MessageListener application = message -> {
            seen.add(message.bodyAsString() + ", attempt " + message.attempt());
            return ConsumeResult.SUCCESS;
        };
        IdempotentOptions byKey = IdempotentOptions.byKey(mode.name());
        MessageListener refused = unreachable.idempotent(byKey, application);
        MessageListener granted = client.claims().idempotent(byKey, application);
        AtomicInteger calls = new AtomicInteger();
        MessageListener wrapper = message -> (calls.incrementAndGet() <= 2 ? refused : granted).onMessage(message);
        PushConsumerOptions options = PushConsumerOptions.builder(mode.name())
                .subscribe("t")
                .mode(mode)
                .startFrom(StartFrom.earliest())
                .retryDelays(List.of(Duration.ofMillis(200)))
                .build();
        client.pushConsumer(options, wrapper).start();
        return seen;
    }
}
