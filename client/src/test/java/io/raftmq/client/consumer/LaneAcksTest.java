package io.raftmq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Await;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.wire.proto.AckRun;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LaneAcksTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final ClientThreads threads = new ClientThreads("test", 1);
    private final List<Integer> requestSizes = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<List<Integer>>> responses = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        threads.close();
    }

    private LaneAcks acks(Duration linger) {
        return new LaneAcks(
                new TopicPartition("t", 0),
                runs -> {
                    CompletableFuture<List<Integer>> response = new CompletableFuture<>();
                    responses.add(response);
                    requestSizes.add(runs.stream().mapToInt(AckRun::getCount).sum());
                    return response;
                },
                linger,
                threads,
                new PushCounters());
    }

    private static HeldMessage expected(LaneAcks acks) {
        HeldMessage message = new HeldMessage(null, 1, Long.MAX_VALUE, false, null);
        acks.expect(message);
        return message;
    }

    private static CompletableFuture<Boolean> ack(LaneAcks acks, HeldMessage message, long offset) {
        return acks.ack(message, new LeasedOffset(offset, 1), 0);
    }

    @Test
    void messagesStartedTogetherShareARequestAndALateOneJoinsTheirSuccessors() {
        LaneAcks acks = acks(LONG);
        HeldMessage first = expected(acks);
        HeldMessage second = expected(acks);
        CompletableFuture<HeldMessage> successor = ack(acks, first, 0).thenApply(acked -> expected(acks));
        assertThat(requestSizes).isEmpty();
        ack(acks, second, 1);
        ack(acks, expected(acks), 2);
        assertThat(successor).isNotDone();

        responses.get(0).complete(List.of(0));
        assertThat(requestSizes).containsExactly(2);
        ack(acks, successor.join(), 3);
        assertThat(requestSizes).containsExactly(2, 2);
    }

    @Test
    void aHungListenerDelaysOthersOnlyByTheLinger() {
        LaneAcks acks = acks(Duration.ofMillis(1));
        expected(acks);
        ack(acks, expected(acks), 1);
        Await.until("sent", () -> requestSizes.equals(List.of(1)));
    }

    @Test
    void aFailedMessageIsNotWaitedFor() {
        LaneAcks acks = acks(LONG);
        HeldMessage failed = expected(acks);
        ack(acks, expected(acks), 1);
        acks.forget(failed);
        assertThat(requestSizes).containsExactly(1);
    }

    @Test
    void theAckOfASlowCallDoesNotLinger() {
        LaneAcks acks = acks(LONG);
        expected(acks);
        acks.ack(expected(acks), new LeasedOffset(1, 1), LONG.toNanos() + 1);
        assertThat(requestSizes).containsExactly(1);
    }
}
