package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.apiOf;
import static io.raftmq.broker.NodeInternals.liveSettingsOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.api.BrokerApi;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.MessageSender;
import io.raftmq.broker.gateway.common.RetryKeys;
import io.raftmq.broker.gateway.common.Send;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.EventLoops;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** The gateways' sender on three nodes, with faults injected between it and the broker API. */
@Tag("cluster")
class MessageSenderTest {
    private static TestCluster cluster;
    private static RaftMqClient client;
    private static EventLoops loops;

    private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
    private final AtomicInteger batches = new AtomicInteger();
    /** Tells the batch in flight that it has found no leader. Completes with whether it tries again. */
    private volatile Supplier<CompletableFuture<Boolean>> refuse;

    private volatile MetadataImage staleImage;
    private MetadataImage beforeTopic;
    private Topic topic;
    private MessageSender sender;

    /** Takes the place of one PRODUCE request, which it may make any number of times. */
    private interface Fault extends Function<Supplier<CompletableFuture<?>>, CompletableFuture<?>> {}

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir, 3, Map.of());
        client = RaftMqClient.connect("127.0.0.1:" + cluster.node(1).clientPort());
        loops = new EventLoops("sender", 2);
    }

    @AfterAll
    static void stop() {
        client.close();
        loops.close();
        cluster.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) throws Exception {
        String name = test.getTestMethod().orElseThrow().getName();
        BrokerNode node = cluster.node(1);
        beforeTopic = apiOf(node).image();
        cluster.awaitPreferredLeader(cluster.createTopic(name, 1));
        topic = apiOf(node).image().topic(name).orElseThrow();
        sender = new MessageSender(new GatewayServices(
                node.view().config(),
                liveSettingsOf(node),
                withFaults(apiOf(node)),
                node.view().access(),
                node.view().server(),
                null,
                loops,
                System::currentTimeMillis,
                node.view().counters().refusals()));
    }

    @Test
    void concurrentSendsGetTheirOwnOffsets() throws Exception {
        Map<String, CompletableFuture<Send.Stored>> sends = new ConcurrentHashMap<>();
        CompletableFuture<Object> release = holdNextBatch();
        IntStream.range(0, 4).parallel().forEach(thread -> {
            for (int i = 0; i < 500; i++) {
                String name = thread + "-" + i;
                sends.put(name, send(plain(name + "a"), plain(name + "b")));
            }
        });
        release.complete(null);
        Futures.all(List.copyOf(sends.values())).join();

        List<String> stored = stored();
        assertThat(stored).hasSize(4_000);
        sends.forEach((name, result) -> assertThat(result.join().positions())
                .map(offset -> stored.get(offset.intValue()))
                .containsExactly(name + "a", name + "b"));
        assertThat(IntStream.range(0, 500)
                        .mapToObj(i -> sends.get("0-" + i).join().positions().get(0)))
                .isSorted();
        assertThat(batches).hasValueBetween(2, 3);
        assertThat(client.admin().audit(topic.name()).catchUp()).singleElement().satisfies(audit -> {
            assertThat(audit.queued()).isEqualTo(4_000);
            assertThat(audit.gaps()).isEmpty();
        });
    }

    @Test
    void aSendDoesNotWaitForAnotherTopic() throws Exception {
        cluster.awaitPreferredLeader(cluster.createTopic("other", 1));
        Topic other = apiOf(cluster.node(1)).image().topic("other").orElseThrow();
        Send toOther = new Send(other, 0, List.of(plain("other")), null, null, "");
        CompletableFuture.allOf(send(plain("first")), sender.send(toOther)).join();
        int before = batches.get();

        CompletableFuture<Object> release = holdNextBatch();
        CompletableFuture<?> both = CompletableFuture.allOf(send(plain("second")), sender.send(toOther));
        // One task queues a send, and the next starts its batch.
        loops.settle();
        loops.settle();

        assertThat(batches).hasValue(before + 2);
        release.complete(null);
        both.join();
    }

    @Test
    void onlyAPartitionsFirstElectionIsAwaitedBeyondTheClientsDefaultTimeout() throws Exception {
        staleImage = beforeTopic;
        assertThat(outlastsElection(3_100)).isTrue();

        staleImage = null;
        Nodes.await(
                "the leader's report",
                () -> apiOf(cluster.node(1)).image().partitionsOf(topic).get(0).term() > 0);
        assertThat(outlastsElection(2_500)).isFalse();
    }

    private boolean outlastsElection(long millis) {
        CompletableFuture<Boolean> retries = new CompletableFuture<>();
        faults.add(produce -> refuse.get()
                .thenComposeAsync(
                        first -> refuse.get(), CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS))
                .thenAccept(retries::complete)
                .thenCompose(elected -> produce.get()));
        send(plain("waiting")).join();
        return retries.join();
    }

    @Test
    void aResendToANewLeaderIsStoredOnce() throws Exception {
        send(plain("first")).join();
        CompletableFuture<Object> stored = new CompletableFuture<>();
        CompletableFuture<Object> moved = new CompletableFuture<>();
        faults.add(produce -> produce.get()
                .thenAccept(stored::complete)
                .thenCompose(lost -> moved)
                .thenCompose(again -> produce.get()));
        CompletableFuture<Send.Stored> resent = send(plain("resent"));
        stored.get(60, TimeUnit.SECONDS);
        CompletableFuture<Send.Stored> next = send(plain("next"));

        client.admin().transferLeader(new TopicPartition(topic.name(), 0), cluster.leaderOf(topic.uid()) % 3 + 1);
        moved.complete(null);

        assertThat(resent.join().positions()).containsExactly(1L);
        assertThat(next.join().positions()).containsExactly(2L);
        assertThat(stored()).containsExactly("first", "resent", "next");
    }

    @Test
    void noSendFailsWhileLeadershipIsTransferred() throws Exception {
        List<String> sent = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            int next = cluster.leaderOf(topic.uid()) % 3 + 1;
            CompletableFuture<?> transfer = CompletableFuture.runAsync(
                    () -> client.admin().transferLeader(new TopicPartition(topic.name(), 0), next));
            do {
                String body = Integer.toString(sent.size());
                send(plain(body)).join();
                sent.add(body);
            } while (!transfer.isDone());
        }

        assertThat(stored()).isEqualTo(sent);
    }

    @Test
    void aBatchThatWasGivenUpIsNotStoredAfterItsSuccessor() throws Exception {
        send(plain("first")).join();
        CompletableFuture<Supplier<CompletableFuture<?>>> delayed = new CompletableFuture<>();
        faults.add(produce -> {
            delayed.complete(produce);
            return CompletableFuture.failedFuture(new CallFailedException(ErrorCode.TIMED_OUT, "injected"));
        });

        assertThat(failure(send(plain("given up")))).isEqualTo(ErrorCode.TIMED_OUT);
        assertThat(send(plain("next")).join().positions()).containsExactly(1L);
        assertThat(failure(delayed.join().get())).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(stored()).containsExactly("first", "next");
    }

    @Test
    void sendsGoOnWhenThePartitionHasForgottenTheProducer() throws Exception {
        send(plain("first")).join();
        faults.add(produce ->
                CompletableFuture.failedFuture(new CallFailedException(ErrorCode.UNKNOWN_PRODUCER, "injected")));

        assertThat(send(plain("next")).join().positions()).containsExactly(1L);
        assertThat(stored()).containsExactly("first", "next");
    }

    @Test
    void aBadSendDoesNotFailItsNeighbours() throws Exception {
        CompletableFuture<Object> release = holdNextBatch();
        Map<String, String> keyed = Map.of(MessageRecord.DEDUPE_KEY, "k");
        long now = System.currentTimeMillis();
        send(plain("first"));
        send(plain("before"));
        List<CompletableFuture<Send.Stored>> bad = List.of(
                send(),
                send(plain("x".repeat(topic.config().maxMessageBytes()))),
                send(message("too late", Map.of(), now + Duration.ofDays(400).toMillis())),
                send(plain("two"), message("kinds", Map.of(), now + 60_000)),
                send(plain("partly"), message("keyed", keyed, MessageRecord.UNSET)));
        CompletableFuture<Send.Stored> after = send(plain("after"));
        release.complete(null);

        assertThat(bad)
                .map(MessageSenderTest::failure)
                .containsExactly(
                        ErrorCode.INVALID_ARGUMENT,
                        ErrorCode.MESSAGE_TOO_LARGE,
                        ErrorCode.DELIVERY_TIME_TOO_FAR,
                        ErrorCode.INVALID_ARGUMENT,
                        ErrorCode.INVALID_ARGUMENT);
        assertThat(after.join().positions()).containsExactly(2L);
        assertThat(stored()).containsExactly("first", "before", "after");
    }

    @Test
    void sendsWithRetryKeysShareBatchesAndKeepTheirOrderAroundARetry() throws Exception {
        Nodes.await(
                "the feature level",
                () -> IntStream.rangeClosed(1, 3)
                        .allMatch(id -> apiOf(cluster.node(id)).image().featureLevel() >= FeatureLevel.RETRY_KEYS));
        sendOnce("0").join();
        CompletableFuture<Object> release = holdNextBatch();
        List<Long> numbers = List.of(1L, 2L, 3L, 0L, 4L, 5L, 5L, 6L, 7L, 8L, 9L);
        var sends = numbers.stream().map(number -> sendOnce(number.toString())).toList();
        release.complete(null);

        assertThat(sends).map(send -> send.join().positions().get(0)).isEqualTo(numbers);
        assertThat(String.join("", stored())).isEqualTo("0123456789");
        assertThat(batches).hasValueLessThanOrEqualTo(7);
    }

    private CompletableFuture<Send.Stored> sendOnce(String body) {
        Send send = new Send(topic, 0, List.of(plain(body)), null, null, "");
        return sender.send(send.with(0, RetryKeys.of(send, "").build()));
    }

    private CompletableFuture<Object> holdNextBatch() {
        CompletableFuture<Object> release = new CompletableFuture<>();
        faults.add(produce -> release.thenCompose(released -> produce.get()));
        return release;
    }

    private CompletableFuture<Send.Stored> send(MessageRecord... messages) {
        return sender.send(new Send(topic, 0, List.of(messages), null, null, ""));
    }

    private static ErrorCode failure(CompletableFuture<?> result) {
        return result.handle((done, thrown) -> Futures.code(thrown)).join();
    }

    private static MessageRecord plain(String body) {
        return message(body, Map.of(), MessageRecord.UNSET);
    }

    private static MessageRecord message(String body, Map<String, String> properties, long deliverAtMs) {
        return new MessageRecord(
                0,
                1,
                body.getBytes(UTF_8),
                null,
                List.of(),
                null,
                null,
                properties,
                0,
                null,
                deliverAtMs,
                0,
                0,
                null,
                0,
                MessageRecord.UNSET);
    }

    /** The bodies in the partition, by offset. */
    private List<String> stored() throws Exception {
        List<String> bodies = new ArrayList<>();
        Nodes.await("the partition is read", () -> {
            try (WireProbe probe =
                    new WireProbe(cluster.node(cluster.leaderOf(topic.uid())).clientPort())) {
                WireProbe.Reply reply = probe.ask(
                        ApiKey.FETCH,
                        FetchRequest.newBuilder()
                                .setTopicUid(topic.uid())
                                .setOffset(bodies.size())
                                .build());
                if (reply.failed()) {
                    return false;
                }
                FetchResponse fetched = reply.as(FetchResponse.parser());
                StoredRecord.decode(
                        fetched.getBatchesList(),
                        ByteBuffer.wrap(reply.payload()),
                        record -> bodies.add(new String(record.message().body(), UTF_8)));
                return bodies.size() == fetched.getEndOffset();
            }
        });
        return bodies;
    }

    private BrokerApi withFaults(BrokerApi api) {
        return (BrokerApi) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BrokerApi.class},
                (proxy, method, arguments) -> method.getName().equals("call")
                                && arguments[1] instanceof Request<?> request
                                && request.api() == ApiKey.PRODUCE
                        ? produce(api, (Caller) arguments[0], request)
                        : method.getName().equals("image") && staleImage != null
                                ? staleImage
                                : method.invoke(api, arguments));
    }

    private <T extends Message> CompletableFuture<?> produce(BrokerApi api, Caller caller, Request<T> request) {
        batches.incrementAndGet();
        refuse = () -> CompletableFuture.supplyAsync(
                () -> request.retryIf().test(Failures.of(ErrorCode.NOT_LEADER, "no leader")),
                task -> caller.later(0, task));

        Supplier<CompletableFuture<?>> produce =
                () -> CompletableFuture.supplyAsync(() -> api.call(caller, request), task -> caller.later(0, task))
                        .thenCompose(call -> call);
        Fault fault = faults.poll();
        return fault == null ? produce.get() : fault.apply(produce);
    }
}
