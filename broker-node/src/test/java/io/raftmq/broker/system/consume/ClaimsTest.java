package io.raftmq.broker.system.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.client.ClaimKey;
import io.raftmq.client.ClaimResult;
import io.raftmq.client.ClaimStatus;
import io.raftmq.client.Claims;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.Message;
import io.raftmq.client.MessageListener;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.StartFrom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Claims on three nodes, while the partition that holds them changes its leader. */
@Tag("cluster")
class ClaimsTest {
    private static final Duration LEASE = Duration.ofSeconds(60);
    private static final int KEYS = 30;

    @RegisterExtension
    static final SharedCluster cluster = new SharedCluster(3, Map.of());

    private final RaftMqClient client = cluster.client();
    private final String topic = cluster.name("orders");
    private final String group = cluster.name("billing");

    @Test
    void whatIsClaimedAndWhatIsDoneSurvivesTheLeader() throws Exception {
        long uid = cluster.createTopic(topic, 1);
        Claims claims = client.claims();
        ClaimKey done = new ClaimKey(topic, group, "done");
        ClaimKey held = new ClaimKey(topic, group, "held");
        ClaimResult first = claims.claim(done, LEASE, Duration.ZERO);
        claims.succeed(done, first.token(), Duration.ofHours(1));
        ClaimResult holder = claims.claim(held, LEASE, Duration.ZERO);
        assertThat(holder.isGranted()).isTrue();
        assertThat(holder.token()).isGreaterThan(first.token());

        cluster.stop(cluster.leaderOf(uid));
        assertThat(claims.claim(done, LEASE, Duration.ZERO).status()).isEqualTo(ClaimStatus.SUCCEEDED);
        assertThat(claims.claim(held, LEASE, Duration.ZERO).status()).isEqualTo(ClaimStatus.IN_PROGRESS);
        claims.renew(held, holder.token(), LEASE);
        assertThat(claims.look(held).token()).isEqualTo(holder.token());
        claims.release(held, holder.token());
        assertThat(claims.look(held).status()).isEqualTo(ClaimStatus.FREE);
        assertThat(claims.claim(held, LEASE, Duration.ZERO).token()).isGreaterThan(holder.token());
        assertThatThrownBy(() -> claims.succeed(held, holder.token(), LEASE))
                .isInstanceOfSatisfying(
                        RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.CLAIM_LOST));
    }

    @Test
    void aClaimantWaitsForTheOneBeforeIt() throws Exception {
        cluster.createTopic(topic, 2);
        Claims claims = client.claims();
        ClaimKey key = new ClaimKey(topic, group, "k");
        ClaimResult first = claims.claim(key, LEASE, Duration.ZERO);
        CountDownLatch asked = new CountDownLatch(1);
        CompletableFuture<ClaimResult> second = CompletableFuture.supplyAsync(() -> {
            asked.countDown();
            return claims.claim(key, LEASE, Duration.ofSeconds(30));
        });
        assertThat(asked.await(30, TimeUnit.SECONDS)).isTrue();
        claims.succeed(key, first.token(), Duration.ofMinutes(1));
        assertThat(second.get(30, TimeUnit.SECONDS).status()).isEqualTo(ClaimStatus.SUCCEEDED);
    }

    @Test
    void pipelinedClaimsProcessEachKeyOnceAcrossALeaderChange() throws Exception {
        long uid = cluster.createTopic(topic, 2);
        int keys = 1_000;
        try (Producer producer = client.producer()) {
            for (int i = 0; i < 2 * keys; i++) {
                producer.sendAsync(Message.builder(topic)
                        .key("order-" + i % keys)
                        .body("copy")
                        .build());
            }
        }
        Map<String, Integer> processed = new ConcurrentHashMap<>();
        MessageListener listener = client.claims()
                .idempotent(
                        IdempotentOptions.byKey(group)
                                .withLease(Duration.ofSeconds(5))
                                .withMaxPendingSuccesses(4_096),
                        message -> {
                            processed.merge(message.keys().get(0), 1, Integer::sum);
                            return ConsumeResult.SUCCESS;
                        });
        PushConsumerOptions options = PushConsumerOptions.builder(group)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .lease(Duration.ofSeconds(15))
                .retryDelays(List.of(Duration.ofMillis(200)))
                .build();
        try (PushConsumer one = client.pushConsumer(options, listener);
                PushConsumer two = client.pushConsumer(options, listener)) {
            one.start();
            two.start();
            Nodes.await("under way", () -> processed.size() > keys / 10);
            cluster.stop(cluster.leaderOf(uid));
            Nodes.await("every key processed", () -> processed.size() == keys);
        }
        assertThat(processed.values()).containsOnly(1);
    }

    @Test
    void eachKeyIsProcessedOnceThoughSentOftenAndTheLeaderGoes() throws Exception {
        long uid = cluster.createTopic(topic, 1);
        Map<String, AtomicInteger> processed = new ConcurrentHashMap<>();
        AtomicInteger skippedOrDone = new AtomicInteger();
        MessageListener listener = client.claims()
                .idempotent(IdempotentOptions.byKey(group).withWaiting(Duration.ofSeconds(5)), message -> {
                    processed
                            .computeIfAbsent(message.keys().get(0), key -> new AtomicInteger())
                            .incrementAndGet();
                    return ConsumeResult.SUCCESS;
                });
        PushConsumerOptions options = PushConsumerOptions.builder(group)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .lease(Duration.ofSeconds(10)) // so that a lease whose answer dies with a leader soon runs out
                .threads(8)
                .retryDelays(List.of(Duration.ofMillis(200)))
                .build();
        MessageListener counted = message -> {
            ConsumeResult result = listener.onMessage(message);
            skippedOrDone.addAndGet(result == ConsumeResult.SUCCESS ? 1 : 0);
            return result;
        };
        try (PushConsumer one = client.pushConsumer(options, counted);
                PushConsumer two = client.pushConsumer(options, counted);
                Producer producer = client.producer()) {
            one.start();
            two.start();
            for (int copy = 0; copy < 3; copy++) {
                for (int key = 0; key < KEYS; key++) {
                    producer.send(Message.builder(topic)
                            .key("order-" + key)
                            .body("copy " + copy)
                            .build());
                }
                if (copy == 1) {
                    cluster.stop(cluster.leaderOf(uid));
                }
            }
            Nodes.await("every copy dealt with", () -> skippedOrDone.get() >= 3 * KEYS);
        }
        assertThat(processed).hasSize(KEYS);
        assertThat(processed.values()).allSatisfy(times -> assertThat(times).hasValue(1));
    }
}
