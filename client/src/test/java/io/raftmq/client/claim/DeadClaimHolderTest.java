package io.raftmq.client.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Await;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.Message;
import io.raftmq.client.MessageListener;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.FakeGroup;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.InboundFrame;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.ClaimAction;
import io.raftmq.client.wire.proto.ClaimBatchRequest;
import io.raftmq.client.wire.proto.ClaimBatchResponse;
import io.raftmq.client.wire.proto.ClaimRequest;
import io.raftmq.client.wire.proto.ClaimResponse;
import io.raftmq.client.wire.proto.ClaimStatus;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.SettleClaimRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A consumer dies while it holds pipelined claims: from one moment on, none of its requests takes effect and its listener does
 * nothing. The fake broker gets a table of claims, with a clock that the test advances.
 */
@Timeout(60)
class DeadClaimHolderTest {
    private static final int MESSAGES = 500;

    private final FakeCluster cluster = new FakeCluster(1);
    private final Map<String, Long> heldUntilMs = new HashMap<>();
    private final Set<String> succeeded = new HashSet<>();
    private final Map<String, Integer> timesProcessed = new HashMap<>();
    private long skippedMs;
    private long firstLeaseEndMs = Long.MAX_VALUE;
    private volatile boolean dead;

    /** At the death: keys that were claimed ahead, and keys that were processed but whose success was not committed. */
    private final Set<String> notStarted = new HashSet<>();

    private final Set<String> unreported = new HashSet<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void itsMessagesAreProcessedByAnotherWithoutAFailedAttempt() {
        FakeCluster.Topic topic = cluster.createTopic("t", 1);
        cluster.broker(1).script(this::serve);
        try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            send(client, IntStream.range(0, MESSAGES).mapToObj(i -> "k" + i).toList());
            consume(client, message -> processUntilDeath(message.keys().get(0)));
            Await.until("the consumer died with claims taken ahead", () -> dead);
        }
        cluster.broker(1).breakConnections();
        dead = false;
        FakeGroup group = topic.partition(0).groups.get("g");

        try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            String copied = notStarted.iterator().next();
            send(client, List.of(copied));
            PushConsumer survivor =
                    consume(client, message -> process(message.keys().get(0)));
            Await.until(
                    "a copy of a held key is retried", () -> survivor.stats().failed() == 1);
            Await.until(
                    "the rest is acknowledged",
                    () -> survivor.stats().acked() == survivor.stats().succeeded());
            synchronized (this) {
                assertThat(timesProcessed).doesNotContainKeys(notStarted.toArray(String[]::new));
                skippedMs = firstLeaseEndMs - nowMs();
            }
            group.expireLeases();
            Await.until("every message is acknowledged", () -> group.outstanding() == 0);
            assertThat(survivor.stats().failed()).as("only the copy").isOne();
        }
        synchronized (this) {
            assertThat(succeeded).hasSize(MESSAGES);
            assertThat(timesProcessed)
                    .hasSize(MESSAGES)
                    .allSatisfy((key, times) -> assertThat(times).as(key).isEqualTo(unreported.contains(key) ? 2 : 1));
        }
    }

    private synchronized ConsumeResult processUntilDeath(String key) {
        if (dead) {
            return ConsumeResult.RETRY;
        }
        ConsumeResult result = process(key);
        List<String> ahead = heldUntilMs.keySet().stream()
                .filter(held -> !timesProcessed.containsKey(held))
                .toList();
        if (ahead.size() > 3 && !succeeded.isEmpty()) {
            notStarted.addAll(ahead);
            unreported.addAll(timesProcessed.keySet());
            unreported.removeAll(succeeded);
            dead = true;
        }
        return result;
    }

    private synchronized ConsumeResult process(String key) {
        timesProcessed.merge(key, 1, Integer::sum);
        return ConsumeResult.SUCCESS;
    }

    private static void send(RaftMqClient client, List<String> keys) {
        try (Producer producer = client.producer()) {
            for (String key : keys) {
                var unused = producer.sendAsync(
                        Message.builder("t").key(key).body("m").build());
            }
        }
    }

    private static PushConsumer consume(RaftMqClient client, MessageListener listener) {
        PushConsumerOptions options = PushConsumerOptions.builder("g")
                .subscribe("t")
                .threads(1)
                .maxPendingMessages(50)
                .startFrom(StartFrom.earliest())
                .retryDelays(List.of(Duration.ofHours(1)))
                .build();
        PushConsumer consumer = client.pushConsumer(
                options,
                client.claims().idempotent(IdempotentOptions.byKey("g").withMaxPendingSuccesses(MESSAGES), listener));
        consumer.start();
        return consumer;
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) + skippedMs;
    }

    private synchronized Fault serve(InboundFrame frame) {
        if (dead) {
            return Fault.refuse(ErrorCode.MALFORMED);
        }
        switch (frame.api().name()) {
            case "RECEIVE" -> {
                int leaseMs = frame.header(ReceiveRequest.parser()).getInvisibleMs();
                firstLeaseEndMs = Math.min(firstLeaseEndMs, nowMs() + leaseMs);
            }
            case "CHANGE_INVISIBLE" -> {
                // A failed message stays leased, so that it is redelivered exactly when the test expires the leases.
                if (frame.header(ChangeInvisibleRequest.parser()).getFailed()) {
                    return Fault.refuse(ErrorCode.MALFORMED);
                }
            }
            case "SETTLE_CLAIM" -> settle(frame.header(SettleClaimRequest.parser()));
            case "CLAIM" -> {
                return new Fault.Respond(claim(frame.header(ClaimRequest.parser())));
            }
            case "CLAIM_BATCH" -> {
                ClaimBatchRequest request = frame.header(ClaimBatchRequest.parser());
                ClaimBatchResponse.Builder response = ClaimBatchResponse.newBuilder();
                for (SettleClaimRequest settlement : request.getSettlementsList()) {
                    settle(settlement);
                    response.addSettlements(0);
                }
                request.getClaimsList().forEach(claim -> response.addClaims(claim(claim)));
                return new Fault.Respond(response.build());
            }
            default -> {}
        }
        return null;
    }

    private ClaimResponse claim(ClaimRequest request) {
        String key = request.getKey();
        ClaimStatus status = ClaimStatus.CLAIM_GRANTED;
        if (succeeded.contains(key)) {
            status = ClaimStatus.CLAIM_SUCCEEDED;
        } else if (heldUntilMs.getOrDefault(key, Long.MIN_VALUE) > nowMs()) {
            status = ClaimStatus.CLAIM_IN_PROGRESS;
        } else {
            heldUntilMs.put(key, nowMs() + request.getLeaseMs());
        }
        return ClaimResponse.newBuilder()
                .setStatus(status)
                .setToken(1)
                .setLeftMs(request.getLeaseMs())
                .build();
    }

    private void settle(SettleClaimRequest request) {
        if (request.getAction() != ClaimAction.CLAIM_RENEW) {
            heldUntilMs.remove(request.getKey());
        }
        if (request.getAction() == ClaimAction.CLAIM_SUCCEED) {
            succeeded.add(request.getKey());
        }
    }
}
