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
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClaimAction;
import io.raftmq.client.wire.proto.ClaimBatchRequest;
import io.raftmq.client.wire.proto.ClaimBatchResponse;
import io.raftmq.client.wire.proto.ClaimResponse;
import io.raftmq.client.wire.proto.ClaimStatus;
import io.raftmq.client.wire.proto.SettleClaimRequest;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The requests that a push consumer with an idempotent listener sends. The fake broker grants every claim. */
@Timeout(60)
class ClaimPipelineTest {
    private static final IdempotentOptions BY_KEY = IdempotentOptions.byKey("g").withMaxPendingSuccesses(4_096);

    private final FakeCluster cluster = new FakeCluster(1);
    private final RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
    private final Queue<String> processed = new ConcurrentLinkedQueue<>();
    private final Set<String> held = ConcurrentHashMap.newKeySet();
    private final Set<String> succeeded = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> resume = new CompletableFuture<>();
    private volatile Function<ClaimBatchRequest, Fault> fault = request -> null;

    @BeforeEach
    void trackClaims() {
        cluster.createTopic("t", 1);
        cluster.broker(1).script(frame -> {
            if (frame.api() != ApiKey.CLAIM_BATCH) {
                return null;
            }
            ClaimBatchRequest request = frame.header(ClaimBatchRequest.parser());
            for (SettleClaimRequest settlement : request.getSettlementsList()) {
                held.remove(settlement.getKey());
                if (settlement.getAction() == ClaimAction.CLAIM_SUCCEED) {
                    succeeded.add(settlement.getKey());
                }
            }
            request.getClaimsList().forEach(claim -> held.add(claim.getKey()));
            return fault.apply(request);
        });
    }

    @AfterEach
    void close() {
        resume.complete(null);
        client.close();
        cluster.close();
    }

    private static PushConsumerOptions.Builder options() {
        return PushConsumerOptions.builder("g")
                .subscribe("t")
                .threads(1)
                .startFrom(StartFrom.earliest())
                .retryDelays(List.of(Duration.ofHours(1)));
    }

    private PushConsumer consume(
            int count, PushConsumerOptions.Builder options, IdempotentOptions claims, MessageListener listener) {
        try (Producer producer = client.producer()) {
            for (int i = 0; i < count; i++) {
                var unused = producer.sendAsync(
                        Message.builder("t").key("k" + i).body("m").build());
            }
        }
        PushConsumer consumer =
                client.pushConsumer(options.build(), client.claims().idempotent(claims, message -> {
                    processed.add(message.keys().get(0));
                    return listener.onMessage(message);
                }));
        consumer.start();
        return consumer;
    }

    private PushConsumer consume(int count) {
        return consume(count, options(), BY_KEY, message -> ConsumeResult.SUCCESS);
    }

    private static void awaitAcks(PushConsumer consumer, int count) {
        Await.until("acked", () -> consumer.stats().acked() == count);
    }

    private static Fault status(ClaimStatus status) {
        return new Fault.Respond(ClaimBatchResponse.newBuilder()
                .addClaims(ClaimResponse.newBuilder().setStatus(status))
                .build());
    }

    @Test
    void claimsTakenAheadAreReleasedWhileTheListenerHangs() {
        CompletableFuture<String> hanging = new CompletableFuture<>();
        PushConsumer consumer = consume(1_000, options(), BY_KEY, message -> {
            if (held.stream().filter(key -> !processed.contains(key)).count() > 3) {
                hanging.complete(message.keys().get(0));
                resume.join();
            }
            return ConsumeResult.SUCCESS;
        });
        Await.until("keys were claimed ahead", hanging::isDone);
        Await.until("only the running key is held", () -> held.equals(Set.of(hanging.join())));
        resume.complete(null);
        awaitAcks(consumer, 1_000);
        assertThat(processed).hasSize(1_000).doesNotHaveDuplicates();
        assertThat(succeeded).hasSize(1_000);
        assertThat(cluster.count(ApiKey.CLAIM)).isZero();
    }

    @Test
    void closingLeavesNoClaimBehind() {
        PushConsumer consumer = consume(2_000);
        Await.until("under way", () -> processed.size() > 200);
        consumer.close();
        assertThat(held).isEmpty();
        assertThat(succeeded).isEqualTo(Set.copyOf(processed));
        assertThat(consumer.stats().acked()).isEqualTo(processed.size());
    }

    @Test
    void aMessageIsAcknowledgedOnlyAfterItsSuccessIsCommitted() {
        fault = request -> request.getSettlementsCount() > 0 ? new Fault.Hold(resume) : null;
        PushConsumer consumer = consume(1);
        Await.until("the success is in flight", () -> !succeeded.isEmpty());
        assertThat(consumer.stats().succeeded()).isZero();
        assertThat(cluster.count(ApiKey.ACK)).isZero();
        resume.complete(null);
        awaitAcks(consumer, 1);
    }

    @Test
    void aMessageIsAcknowledgedThoughItsSuccessIsRefused() {
        fault = request -> request.getSettlementsCount() > 0 ? Fault.refuse(ErrorCode.MALFORMED) : null;
        awaitAcks(consume(1), 1);
    }

    @Test
    void aFailedClaimHandsTheMessageBackWithoutCallingTheListener() {
        fault = request -> Fault.refuse(ErrorCode.MALFORMED);
        PushConsumer consumer = consume(1);
        Await.until("handed back", () -> cluster.count(ApiKey.CHANGE_INVISIBLE) > 0);
        assertThat(consumer.stats().failed()).isZero();
        assertThat(processed).isEmpty();
        fault = request -> null;
        awaitAcks(consumer, 1);
    }

    @Test
    void aKeyThatHasSucceededIsSkipped() {
        fault = request -> status(ClaimStatus.CLAIM_SUCCEEDED);
        awaitAcks(consume(1), 1);
        assertThat(processed).isEmpty();
    }

    @Test
    void aKeyInProgressIsAwaitedWithASingleRequest() {
        fault = request -> status(ClaimStatus.CLAIM_IN_PROGRESS);
        awaitAcks(consume(1), 1);
        assertThat(cluster.count(ApiKey.CLAIM)).isOne();
        assertThat(processed).hasSize(1);
    }

    @Test
    void aKeyFunctionThatThrowsFailsOnlyItsOwnMessage() {
        IdempotentOptions throwing = BY_KEY.withKey(message -> {
            if (message.offset() == 150) {
                throw new IllegalArgumentException("no key");
            }
            return message.keys().get(0);
        });
        PushConsumer consumer = consume(200, options(), throwing, message -> ConsumeResult.SUCCESS);
        awaitAcks(consumer, 199);
        assertThat(consumer.stats().failed()).isOne();
    }

    @Test
    void anOlderBrokerGetsSingleRequests() {
        fault = request -> Fault.refuse(ErrorCode.UNKNOWN_API);
        awaitAcks(consume(20), 20);
        assertThat(cluster.count(ApiKey.CLAIM_BATCH)).isOne();
        assertThat(cluster.count(ApiKey.SETTLE_CLAIM)).isEqualTo(20);
    }

    @Test
    void aSuccessReachesAnOlderLeaderThatTookOver() {
        fault = request -> request.getSettlementsCount() > 0 ? Fault.refuse(ErrorCode.UNKNOWN_API) : null;
        awaitAcks(consume(1), 1);
        assertThat(cluster.count(ApiKey.SETTLE_CLAIM)).isOne();
    }

    @Test
    void claimsThatWouldOutlastTheMessagesLeaseAreNotPipelined() {
        awaitAcks(consume(20, options().lease(BY_KEY.lease()), BY_KEY, message -> ConsumeResult.SUCCESS), 20);
        assertThat(cluster.count(ApiKey.CLAIM_BATCH)).isZero();
    }

    @Test
    void claimsAreNotPipelinedIfDeliveriesDoNotWait() {
        awaitAcks(
                consume(
                        20,
                        options(),
                        IdempotentOptions.byKey("g").withWaiting(Duration.ZERO),
                        message -> ConsumeResult.SUCCESS),
                20);
        assertThat(cluster.count(ApiKey.CLAIM_BATCH)).isZero();
    }
}
