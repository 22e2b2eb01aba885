package io.raftmq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Await;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.wire.proto.AckRun;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // the tests mostly look at the requests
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

    private static List<HeldMessage> inWindow(int size, int count) {
        AckWindow window = new AckWindow(size, 1);
        List<HeldMessage> messages = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            assertThat(i == 0 || window.extend(1)).isTrue();
            HeldMessage message = new HeldMessage(null, 1, System.nanoTime() + LONG.toNanos(), false, null);
            message.join(window);
            messages.add(message);
        }
        return messages;
    }

    @Test
    void aWindowSharesARequestAndItsLastMessageWaitsForAllAcks() {
        LaneAcks acks = acks(LONG);
        List<HeldMessage> run = inWindow(3, 4);
        acks.expect(run.get(0));
        assertThat(ack(acks, run.get(0), 0)).isCompletedWithValue(true);
        assertThat(ack(acks, run.get(1), 1)).isCompletedWithValue(true);
        CompletableFuture<Boolean> full = ack(acks, run.get(2), 2);
        assertThat(full).isNotDone();
        assertThat(requestSizes).containsExactly(3);
        responses.get(0).complete(List.of(0));
        assertThat(full).isCompletedWithValue(true);
        assertThat(ack(acks, run.get(3), 3)).isNotDone();
    }

    @Test
    void nothingOfAWindowIsSentOrStartedAfterAnAckWasGivenUp() {
        LaneAcks acks = acks(LONG);
        List<HeldMessage> run = inWindow(4, 4);
        ack(acks, run.get(0), 0);
        ack(acks, run.get(1), 1);
        List<Boolean> mayFail = new ArrayList<>();
        acks.afterEarlierAcks(run.get(2), mayFail::add);
        run.get(0).notRenewed(true);
        responses.get(0).completeExceptionally(new IOException("no leader"));
        assertThat(requestSizes).containsExactly(1);
        assertThat(mayFail).containsExactly(false);
        assertThat(run.get(3).isLost(System.nanoTime())).isTrue();
        assertThat(acks.drained()).isDone();
    }

    @Test
    void aRepeatedAckIsNotOvertakenByLaterAcksOrAFailure() {
        LaneAcks acks = acks(LONG);
        List<HeldMessage> run = inWindow(4, 4);
        ack(acks, run.get(0), 0);
        ack(acks, run.get(1), 1);
        List<Boolean> mayFail = new CopyOnWriteArrayList<>();
        acks.afterEarlierAcks(run.get(2), mayFail::add);
        CompletableFuture<List<Boolean>> whenDrained = acks.drained().thenApply(done -> List.copyOf(mayFail));
        responses.get(0).completeExceptionally(new IOException("no leader"));
        Await.until("sent again", () -> requestSizes.equals(List.of(1, 2)));
        assertThat(mayFail).isEmpty();
        responses.get(1).complete(List.of(0));
        assertThat(whenDrained.join()).containsExactly(true);
    }

    @Test
    void acksThatNeedSeveralRequestsAreSentInSequence() {
        LaneAcks acks = acks(LONG);
        for (int i = 0; i < LeaseCalls.MAX_RUNS + 2; i++) {
            ack(acks, expected(acks), i);
        }
        responses.get(0).complete(List.of(0));
        assertThat(requestSizes).containsExactly(1, LeaseCalls.MAX_RUNS);
        responses.get(1).complete(List.of(0));
        assertThat(requestSizes).containsExactly(1, LeaseCalls.MAX_RUNS, 1);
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
