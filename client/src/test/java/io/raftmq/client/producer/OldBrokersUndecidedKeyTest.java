package io.raftmq.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.FakePartition;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A broker that refuses a whole batch as BUSY, without naming the message whose key is undecided. */
class OldBrokersUndecidedKeyTest {
    @Test
    @Timeout(60)
    void onlyTheSendUnderThatKeyWaits() {
        Fault busy = new Fault.Refuse(Failure.newBuilder()
                .setCode(ErrorCode.BUSY.id())
                .setRetryAfterMs(1_000)
                .setMessage("a transaction that is not decided yet has a message under the same dedupe key")
                .build());
        try (FakeCluster cluster = new FakeCluster(1);
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            FakePartition partition = cluster.createTopic("t", 1).partition(0);
            cluster.broker(1)
                    .script(frame -> frame.api() == ApiKey.PRODUCE
                                    && frame.payload()
                                            .toString(StandardCharsets.ISO_8859_1)
                                            .contains("key-77.")
                            ? busy
                            : null);
            Producer producer = client.producer();
            List<String> bodies = IntStream.range(0, 200)
                    .mapToObj(i -> "key-" + i + ".")
                    .collect(Collectors.toCollection(ArrayList::new));
            List<CompletableFuture<SendReceipt>> sends = bodies.stream()
                    .map(key -> producer.sendAsync(
                            Message.builder("t").dedupeKey(key).body(key).build()))
                    .collect(Collectors.toCollection(ArrayList::new));
            CompletableFuture<SendReceipt> waiting = sends.remove(77);
            bodies.remove(77);

            Sends.joinAll(sends);
            assertThat(partition.bodies()).isEqualTo(bodies);
            assertThat(waiting).isNotDone();
            cluster.broker(1).script(frame -> null);
            assertThat(waiting.join().offset()).isEqualTo(199);
        }
    }
}
