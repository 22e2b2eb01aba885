package io.raftmq.client.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.Replier;
import io.raftmq.client.Requester;
import io.raftmq.client.RequesterOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests that follow from replies; requests over changes of leader are with the broker's tests. */
@Timeout(60)
class RequesterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final FakeCluster cluster = new FakeCluster(2);
    private final RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
    private final Requester requester = client.requester();

    RequesterTest() {
        cluster.createTopic("questions", 1);
    }

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    private static Message question(String body) {
        return Message.builder("questions").body(body).build();
    }

    @Test
    void aRequestMayBeWaitedForWhereTheReplyToAnotherIsTold() throws Exception {
        Replier replier = client.replier();
        PushConsumerOptions options = PushConsumerOptions.builder("g")
                .subscribe("questions")
                .startFrom(StartFrom.earliest())
                .build();
        PushConsumer consumer = client.pushConsumer(options, replier.listener(MessageView::body));
        CompletableFuture<String> last = requester
                .requestAsync(question("first"), PATIENCE)
                .thenApply(reply -> requester.request(question("after " + reply.bodyAsString()), PATIENCE))
                .thenApply(MessageView::bodyAsString);
        consumer.start(); // only now: chained to a future that is complete, the second request would run on this thread
        assertThat(last.get(30, TimeUnit.SECONDS)).isEqualTo("after first");
    }

    @Test
    void oneThatNobodyAnswersEndsThereInItsTimeToo() throws Exception {
        Duration soon = Duration.ofMillis(50);
        RaftMqException late = requester
                .requestAsync(question("first"), soon)
                .handle((reply, failure) ->
                        catchThrowableOfType(RaftMqException.class, () -> requester.request(question("second"), soon)))
                .get(30, TimeUnit.SECONDS);
        assertThat(late.code()).isEqualTo(FailureCode.TIMED_OUT);
        assertThat(requester.stats().timedOut()).isEqualTo(2);
    }

    @Test
    void aRequestsTimeIncludesTheSearchForItsTopic() {
        Requester patient = client.requester(RequesterOptions.builder()
                .sending(ProducerOptions.builder()
                        .maxBlock(Duration.ofMinutes(5))
                        .build())
                .build());
        cluster.brokers.forEach(
                broker -> broker.script(frame -> frame.api() == ApiKey.METADATA ? new Fault.Swallow() : null));
        assertThat(catchThrowableOfType(
                                RaftMqException.class, () -> patient.request(question("x"), Duration.ofMillis(50)))
                        .code())
                .isEqualTo(FailureCode.TIMED_OUT);
    }
}
