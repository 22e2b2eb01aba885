package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.admin;
import static io.raftmq.rocketmq.grpc.Fixture.await;
import static io.raftmq.rocketmq.grpc.Fixture.body;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Kills a node under a producer and a push consumer. */
@Isolated
class NodeKillTest {
    @AutoClose
    private final Fixture fixture = new Fixture();

    @Test
    void noSendFailsAndAMessageGroupKeepsItsOrder() throws Exception {
        assumeTrue(Fixture.broker().values("grpc").size() == 3, "needs three nodes");
        List<String> received = new CopyOnWriteArrayList<>();
        fixture.partitions(3).push(message -> {
            received.add(body(message));
            return ConsumeResult.SUCCESS;
        });
        Producer producer = fixture.producer();
        List<String> sent = new ArrayList<>();
        send(producer, sent);
        await("the first message", () -> !received.isEmpty());

        CompletableFuture<Void> killed =
                CompletableFuture.runAsync(() -> Fixture.broker().kill(1));
        for (int afterKill = 0; afterKill < 10; afterKill += killed.isDone() ? 1 : 0) {
            send(producer, sent);
            Thread.sleep(10);
        }
        killed.join();

        // The killed node may have leased messages that never reached the consumer; they return when their leases end.
        await(
                "all ordered messages",
                () -> received.containsAll(
                        sent.stream().filter(body -> body.startsWith("fifo")).toList()));
        assertThat(received.stream().filter(body -> body.startsWith("fifo")).distinct())
                .containsExactlyElementsOf(
                        sent.stream().filter(body -> body.startsWith("fifo")).toList());
        try (var stored = admin().find(io.raftmq.client.MessageQuery.byTime(fixture.topic, null, null))) {
            assertThat(stored.map(each -> each.bodyAsString())).containsAll(sent);
        }
    }

    private void send(Producer producer, List<String> sent) throws ClientException {
        String fifo = "fifo" + sent.size();
        String plain = "plain" + sent.size();
        producer.send(fixture.message(fifo).setMessageGroup("a").build());
        producer.send(fixture.message(plain).build());
        sent.addAll(List.of(fifo, plain));
    }
}
