package io.raftmq.client.claim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftmq.client.Await;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.proto.ClaimAction;
import io.raftmq.client.wire.proto.ClaimBatchRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How many messages a consumer processes while claims are granted but no success is committed. A crash would repeat them all. */
@Timeout(60)
class CrashBoundTest {
    private static final IdempotentOptions BY_KEY = IdempotentOptions.byKey("g");
    private static final int THREADS = 2;
    private static final int MESSAGES = 8;

    private final FakeCluster cluster = new FakeCluster(1);
    private final RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
    private final CompletableFuture<Void> commit = new CompletableFuture<>();
    private final Queue<Thread> calls = new ConcurrentLinkedQueue<>();

    @AfterEach
    void close() {
        commit.complete(null);
        client.close();
        cluster.close();
    }

    @Test
    void byDefaultItIsOnePerThread() {
        assertThat(processedWithoutACommit(BY_KEY, () -> {})).isEqualTo(THREADS);
    }

    @Test
    void anInterruptedThreadWaitsToo() {
        assertThat(processedWithoutACommit(BY_KEY, () -> Thread.currentThread().interrupt()))
                .isEqualTo(THREADS);
    }

    @Test
    void theOptionAddsItsNumber() {
        assertThat(processedWithoutACommit(BY_KEY.withMaxPendingSuccesses(3), () -> {}))
                .isEqualTo(THREADS + 3);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> BY_KEY.withMaxPendingSuccesses(-1))
                .withMessageContaining("maxPendingSuccesses");
    }

    @Test
    void aConsumerThatCannotPipelineRefusesTheOption() {
        IdempotentOptions pipelined = BY_KEY.withMaxPendingSuccesses(3);
        assertRefused(PushConsumerOptions.builder("g").orderly(true), pipelined);
        assertRefused(PushConsumerOptions.builder("g").mode(PushMode.QUEUE_BOUND), pipelined);
        assertRefused(PushConsumerOptions.builder("g"), pipelined.withWaiting(Duration.ZERO));
    }

    private void assertRefused(PushConsumerOptions.Builder consumer, IdempotentOptions claims) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.pushConsumer(
                        consumer.subscribe("t").build(),
                        client.claims().idempotent(claims, message -> ConsumeResult.SUCCESS)))
                .withMessageContaining("maxPendingSuccesses");
    }

    private int processedWithoutACommit(IdempotentOptions claims, Runnable work) {
        sendOneKeyPerPartition();
        cluster.broker(1)
                .script(frame ->
                        frame.api() == ApiKey.CLAIM_BATCH && hasSuccess(frame.header(ClaimBatchRequest.parser()))
                                ? new Fault.Hold(commit)
                                : null);
        PushConsumerOptions options = PushConsumerOptions.builder("g")
                .subscribe("t")
                .threads(THREADS)
                .startFrom(StartFrom.earliest())
                .build();
        PushConsumer consumer = client.pushConsumer(options, client.claims().idempotent(claims, message -> {
            calls.add(Thread.currentThread());
            work.run();
            return ConsumeResult.SUCCESS;
        }));
        consumer.start();
        Await.until(
                "the consumer can go no further",
                () -> calls.size() == MESSAGES
                        || calls.stream()
                                        .distinct()
                                        .filter(CrashBoundTest::awaitsCommit)
                                        .count()
                                == THREADS);
        int processed = calls.size();
        commit.complete(null);
        Await.until("all are acknowledged", () -> consumer.stats().acked() == MESSAGES);
        return processed;
    }

    /** No claim then queues behind another key's success. */
    private void sendOneKeyPerPartition() {
        cluster.createTopic("t", MESSAGES);
        try (Producer producer = client.producer()) {
            IntStream.range(0, MESSAGES)
                    .forEach(home -> producer.send(Message.builder("t")
                            .partition(0)
                            .key(keyIn(home))
                            .body("m")
                            .build()));
        }
    }

    private static String keyIn(int partition) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "k" + i)
                .filter(key -> KeyedPartition.ofClaim("g", key, MESSAGES) == partition)
                .findFirst()
                .orElseThrow();
    }

    private static boolean hasSuccess(ClaimBatchRequest request) {
        return request.getSettlementsList().stream().anyMatch(item -> item.getAction() == ClaimAction.CLAIM_SUCCEED);
    }

    private static boolean awaitsCommit(Thread thread) {
        String stack = Arrays.toString(thread.getStackTrace());
        return stack.contains(PendingSuccesses.class.getName()) && stack.contains("CompletableFuture.join");
    }
}
