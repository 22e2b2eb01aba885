package io.raftmq.client.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftmq.client.Await;
import io.raftmq.client.ClaimKey;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.InboundFrame;
import io.raftmq.client.wire.proto.MetadataRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client is closed while others wait for what it is going to try again. */
class CloseWhileTryingTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Fault LATER = new Fault.Refuse(
            Fault.failure(ErrorCode.BUSY).setRetryAfterMs(60_000).build());

    private final FakeCluster cluster = new FakeCluster(1);
    private final RaftMqClient client = RaftMqClient.connect(
            ClientOptions.builder(cluster.bootstrap()).adminTimeout(LONG).build());

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    private static boolean isAboutNewTopic(InboundFrame frame) {
        return frame.api() == ApiKey.METADATA
                && frame.header(MetadataRequest.parser()).getTopicsList().contains("new");
    }

    private static CompletableFuture<FailureCode> failureOf(ThrowingCallable call) {
        return CompletableFuture.supplyAsync(
                () -> catchThrowableOfType(RaftMqException.class, call).code(), work -> new Thread(work).start());
    }

    @Test
    void whoeverWaitsForTheNextAttemptIsToldThatItNeverComes() throws Exception {
        cluster.createTopic("t", 1);
        Set<ApiKey<?, ?>> refused = ConcurrentHashMap.newKeySet();
        cluster.broker(1).script(frame -> {
            if (frame.api() != ApiKey.CLAIM && frame.api() != ApiKey.CREATE_TOPIC && !isAboutNewTopic(frame)) {
                return null;
            }
            refused.add(frame.api());
            return LATER;
        });
        Producer producer =
                client.producer(ProducerOptions.builder().maxBlock(LONG).build());
        List<CompletableFuture<FailureCode>> waiting = List.of(
                failureOf(() -> client.claims().look(new ClaimKey("t", "g", "k"))),
                failureOf(() -> client.admin().createTopic("other", 1, TopicSettings.defaults())),
                failureOf(() -> producer.send(Message.of("new", new byte[1]))));
        Await.until("all refused", () -> refused.size() == 3);
        client.admin().listTopics(); // answered after them, so they wait for their next attempt by now
        client.close();
        for (CompletableFuture<FailureCode> each : waiting) {
            assertThat(each.get(30, TimeUnit.SECONDS)).isEqualTo(FailureCode.CLOSED);
        }
    }
}
