package io.raftmq.client.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.FakePartition;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ProduceResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A send that was set aside keeps its place behind an earlier message of its group from the same batch. */
@Timeout(60)
class UndecidedKeyOrderTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final FakePartition partition = cluster.createTopic("t", 1).partition(0);
    private final RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
    private final Producer producer = client.producer();
    private final CompletableFuture<Void> firstId = new CompletableFuture<>();
    private final CompletableFuture<Void> secondId = new CompletableFuture<>();
    private CompletableFuture<SendReceipt> earlier;
    private CompletableFuture<SendReceipt> later;

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void waitsWhileTheEarlierMessageNeedsAProducerId() {
        sendOneBatch(undecided(1, 2));

        Sends.joinAll(List.of(earlier, later));
        assertThat(partition.bodies()).containsExactly("first", "ungrouped", "earlier", "later");
    }

    @Test
    void theEarlierMessageFailsIfItsKeyBecomesUndecidedToo() {
        sendOneBatch(undecided(1, 2), undecided(0));

        later.join();
        assertThatThrownBy(earlier::join).hasMessageContaining("unresolved transaction");
        assertThat(partition.bodies()).containsExactly("first", "ungrouped", "later");
    }

    /** The second producer id is withheld until the last message of the batch has been retried. */
    private void sendOneBatch(Fault... responsesToEarlier) {
        Queue<Fault> responses = new ConcurrentLinkedQueue<>(List.of(responsesToEarlier));
        cluster.broker(1).script(frame -> {
            if (frame.api() == ApiKey.INIT_PRODUCER) {
                return new Fault.Hold(responses.size() == responsesToEarlier.length ? firstId : secondId);
            }
            boolean hasEarlier = frame.api() == ApiKey.PRODUCE
                    && frame.payload().toString(StandardCharsets.ISO_8859_1).contains("earlier");
            return hasEarlier ? responses.poll() : null;
        });
        CompletableFuture<SendReceipt> first =
                producer.sendAsync(Message.builder("t").body("first").build());
        earlier = send("earlier", "g");
        later = send("later", "g");
        CompletableFuture<SendReceipt> ungrouped = send("ungrouped", null);
        firstId.complete(null);
        Sends.joinAll(List.of(first, ungrouped));
        secondId.complete(null);
    }

    private CompletableFuture<SendReceipt> send(String key, String group) {
        return producer.sendAsync(Message.builder("t")
                .dedupeKey(key)
                .messageGroup(group)
                .body(key)
                .build());
    }

    private static Fault undecided(Integer... slots) {
        return new Fault.Respond(ProduceResponse.newBuilder()
                .setBaseOffset(-1)
                .addAllUndecidedSlots(List.of(slots))
                .build());
    }
}
