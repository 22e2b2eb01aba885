package io.raftmq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.Await;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.Message;
import io.raftmq.client.MessageListener;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.FakeGroup;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Six messages of one message group and a window of three, at a broker that holds acks until the test commits them. */
@Timeout(60)
@Tag("cluster")
class AckWindowTest {
    private static final int MESSAGES = 6;

    private final FakeCluster cluster = new FakeCluster(1);
    private final RaftMqClient client = RaftMqClient.connect(ClientOptions.builder(cluster.bootstrap())
            .requestTimeout(Duration.ofMinutes(1))
            .build());
    private final FakeGroup group = FakeGroup.withOneLeasePerReceive();
    private final CompletableFuture<Void> commit = new CompletableFuture<>();
    private final List<Long> seen = new CopyOnWriteArrayList<>();
    private final List<Integer> outstandingAtFailure = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        commit.complete(null);
        client.close();
        cluster.close();
    }

    private static PushConsumerOptions.Builder options() {
        return PushConsumerOptions.builder("g")
                .subscribe("t")
                .startFrom(StartFrom.earliest())
                .retryDelays(List.of(Duration.ofHours(1)))
                .messageGroupAckWindow(3);
    }

    private MessageListener failingAt(long offset) {
        return message -> {
            seen.add(message.offset());
            return message.offset() == offset ? ConsumeResult.RETRY : ConsumeResult.SUCCESS;
        };
    }

    private PushConsumer start(MessageListener listener) {
        cluster.createTopic("t", 1).partition(0).groups.put("g", group);
        try (Producer producer = client.producer()) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(Message.builder("t").messageGroup("a").body("m").build());
            }
        }
        cluster.broker(1).script(frame -> {
            if (frame.api() == ApiKey.CHANGE_INVISIBLE
                    && frame.header(ChangeInvisibleRequest.parser()).getFailed()) {
                outstandingAtFailure.add(group.outstanding());
            }
            return frame.api() == ApiKey.ACK ? new Fault.Hold(commit) : null;
        });
        PushConsumer consumer = client.pushConsumer(options().build(), listener);
        consumer.start();
        return consumer;
    }

    private void consumesOneWindowPerCommit(MessageListener listener) {
        PushConsumer consumer = start(listener);
        Await.until("a window is processed", () -> consumer.stats().succeeded() >= 3 && cluster.count(ApiKey.ACK) > 0);
        assertThat(seen).containsExactly(0L, 1L, 2L);
        commit.complete(null);
        Await.until("all acked", () -> consumer.stats().acked() == MESSAGES);
        assertThat(seen).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void aWindowStartsBeforeItsFirstAckIsCommitted() {
        consumesOneWindowPerCommit(failingAt(-1));
    }

    @Test
    void anIdempotentListenerHasTheWindowToo() {
        consumesOneWindowPerCommit(client.claims().idempotent(IdempotentOptions.byMessageId("g"), failingAt(-1)));
    }

    @Test
    void closingSendsAFailureAfterTheAcksBeforeIt() {
        PushConsumer consumer = start(failingAt(2));
        Await.until("the failure", () -> consumer.stats().failed() == 1);
        CompletableFuture<Void> closed = CompletableFuture.runAsync(consumer::close, task -> new Thread(task).start());
        Await.until("the rest is handed back", () -> cluster.count(ApiKey.CHANGE_INVISIBLE) > 0);
        commit.complete(null);
        closed.join();
        assertThat(outstandingAtFailure).containsExactly(MESSAGES - 2);
        assertThat(seen).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aLostLeaseRepeatsTheWindowInOrder() {
        PushConsumer consumer = start(failingAt(-1));
        Await.until("a window is processed", () -> consumer.stats().succeeded() >= 3);
        group.expireLeases();
        Await.until("the next lease", () -> consumer.stats().received() == 2 * MESSAGES);
        commit.complete(null);
        Await.until("all acked", () -> consumer.stats().acked() == MESSAGES);
        assertThat(seen).containsExactly(0L, 1L, 2L, 0L, 1L, 2L, 3L, 4L, 5L);
        assertThat(consumer.stats().lateAcks()).isEqualTo(3);
        assertThat(consumer.stats().pending()).isZero();
    }

    @Test
    void aWindowThatCannotBeHonouredIsRefused() {
        for (PushConsumerOptions.Builder wrong : List.of(
                options().messageGroupAckWindow(0),
                options().messageGroupAckWindow(1_001),
                options().messageGroupRun(2),
                options().mode(PushMode.QUEUE_BOUND),
                options().broadcast("member"))) {
            assertThatThrownBy(wrong::build)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("messageGroupAckWindow");
        }
        assertThat(options().messageGroupAckWindow(64).build().messageGroupRun())
                .isEqualTo(64);
    }
}
