package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.filter.KeyFilter;
import io.raftmq.broker.filter.StoredProperties;
import io.raftmq.broker.partition.model.BatchRefusedException;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.partition.query.PendingTimer;
import io.raftmq.broker.partition.query.TimerCandidates;
import io.raftmq.broker.partition.result.Cancelled;
import io.raftmq.broker.partition.result.Produced;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.TimerCancellation;
import io.raftmq.client.wire.TimerKeys;
import io.raftmq.client.wire.proto.CancelTimerRequest;
import io.raftmq.client.wire.proto.CancelTimerResponse;
import io.raftmq.client.wire.proto.FindTimersRequest;
import io.raftmq.client.wire.proto.FindTimersResponse;
import io.raftmq.client.wire.proto.TransactionTerms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Replacing and cancelling timers by key, in the state machine. */
final class TimerKeyTest {
    private static final String KEY = "order-17";
    private static final FindTimersRequest BY_KEY =
            FindTimersRequest.newBuilder().setKey(KEY).build();

    private final TestPartition p = new TestPartition();

    @Test
    void aTimerReplacesOneInFlightButNoneThatHasOnlyTheMessageKey() {
        send(batch(List.of(record(0, KEY, Map.of()))));
        p.waiting(p.leader.decideProduce(keyed(0, KEY), p.now));
        assertThat(send(keyed(1, KEY)).replaced()).isOne();
        assertThat(pending()).containsExactly(1L, 3L);
        assertThat(p.machine.stories().timerEnd(2)).isNotNull();
        assertThat(cancel(() -> {})).isEqualTo(2);
    }

    @Test
    void aPartitionWithoutRoomForTimersStillReplacesAndCancels() {
        send(keyed(0, KEY));
        p.leader.room().limit(0);
        p.refused(p.leader.decideProduce(keyed(1, "other"), p.now), ErrorCode.DISK_FULL);
        assertThat(send(keyed(1, KEY)).replaced()).isOne();
        assertThat(cancel(() -> {})).isOne();
    }

    @Test
    void aRefusedSendKeepsThePendingTimer() {
        send(keyed(0, KEY));
        p.refused(p.leader.decideProduce(keyed(5, KEY), p.now), ErrorCode.SEQUENCE_GAP);
        p.refused(
                p.leader.decideProduce(HeldBatches.keyed(7, 1, KEY, Long.MAX_VALUE / 4), p.now),
                ErrorCode.DELIVERY_TIME_TOO_FAR);
        p.commitAll();
        assertThat(pending()).containsExactly(1L);
    }

    @Test
    void aTimerKeyMustBeThatOfTheBatchsOnlyMessage() {
        MessageRecord timer = record(0, "a", Map.of(TimerKeys.PROPERTY, KEY));
        for (CheckedBatch batch : List.of(
                keyed(0, "other"),
                batch(List.of(timer, timer)),
                TestBatches.plain(1),
                batch(List.of(record(0, "a", Map.of(TimerKeys.PROPERTY, KEY, MessageRecord.DEDUPE_KEY, "once")))))) {
            assertThatThrownBy(() -> batch.withTimerKey(KEY, HeldAccess.ALL)).isInstanceOf(BatchRefusedException.class);
        }
    }

    @Test
    void cancellingFreesDedupeKeysAndLeavesHalfMessages() {
        CheckedBatch once = batch(List.of(record(0, KEY, Map.of(MessageRecord.DEDUPE_KEY, "once"))));
        send(once);
        TransactionTerms terms = TransactionTerms.newBuilder()
                .setProducerGroup("shop")
                .setFirstCheckMs(60_000)
                .setCheckIntervalMs(60_000)
                .setMaxCheckIntervalMs(60_000)
                .setTimeoutMs(Duration.ofHours(4).toMillis())
                .build();
        p.committed(p.leader.decideHalf(batch(List.of(record(MessageRecord.HALF, KEY, Map.of()))), terms, p.now));
        assertThat(cancel(() -> {})).isOne();
        assertThat(p.machine.waiting().openTransactions()).isOne();
        send(once);
        assertThat(pending()).containsExactly(3L);
    }

    @Test
    void aLongCancellationCountsEachTimerOnceAndSparesLaterOnes() {
        send(batch(IntStream.range(0, 600)
                .mapToObj(i -> record(0, i % 10 == 0 ? "other" : KEY, Map.of()))
                .toList()));
        List<Long> later = new ArrayList<>();
        assertThat(cancel(() ->
                        later.add(send(batch(List.of(record(0, KEY, Map.of())))).heldId())))
                .isEqualTo(540);
        assertThat(later)
                .as("one for each request: three pages, and one was too much work at once")
                .hasSizeGreaterThan(3);
        assertThat(pending()).hasSize(60 + later.size()).containsAll(later);
    }

    @Test
    void aCandidateCountsOnlyIfItHasTheRealKey() {
        var message = StoredProperties.of(record(0, "order 17", Map.of()));
        assertThat(new KeyFilter("order 17", false).matches(message)).isTrue();
        assertThat(new KeyFilter("order", false).matches(message)).isFalse();
        assertThat(new KeyFilter("order 17", true).matches(message)).isFalse();
    }

    /** Every request is made twice, with a change of leader and {@code between} in between. */
    private long cancel(Runnable between) {
        return TimerCancellation.run(BY_KEY, 1, new TimerCancellation.Leaders() {
                    @Override
                    public CompletableFuture<FindTimersResponse> find(FindTimersRequest request) {
                        TimerCandidates page = p.machine.waiting().candidates(request);
                        FindTimersResponse.Builder response = FindTimersResponse.newBuilder()
                                .setNextHeldId(page.nextHeldId())
                                .setEndHeldId(page.endHeldId());
                        page.timers().forEach(timer -> response.addHeldIds(timer.heldId()));
                        return CompletableFuture.completedFuture(response.build());
                    }

                    @Override
                    public CompletableFuture<CancelTimerResponse> cancel(CancelTimerRequest request) {
                        List<Long> ids = request.getHeldIdsList();
                        int handled = decide(ids).size();
                        p.leaderChange();
                        between.run();
                        long count = decide(ids.subList(0, handled)).stream()
                                .filter(Cancelled::isSo)
                                .count();
                        return CompletableFuture.completedFuture(CancelTimerResponse.newBuilder()
                                .setHandled(handled)
                                .setCount((int) count)
                                .build());
                    }

                    @Override
                    public RuntimeException forbidden(String message) {
                        return new IllegalStateException(message);
                    }
                })
                .join();
    }

    private List<Cancelled> decide(List<Long> ids) {
        return p.committed(p.leader.decideCancelTimers(ids, HeldAccess.ALL, p.now));
    }

    private Produced send(CheckedBatch batch) {
        return p.committed(p.leader.decideProduce(batch, p.now));
    }

    private CheckedBatch keyed(long sequence, String key) {
        return HeldBatches.keyed(7, sequence, key, p.now + 1_000);
    }

    private static CheckedBatch batch(List<MessageRecord> messages) {
        return HeldBatches.of(BatchHeader.NO_PRODUCER, 0, messages);
    }

    private MessageRecord record(int attributes, String key, Map<String, String> properties) {
        long due = attributes == 0 ? p.now + 1_000 : MessageRecord.UNSET;
        return new MessageRecord(
                attributes,
                p.now,
                new byte[1],
                null,
                List.of(key),
                null,
                null,
                properties,
                0,
                null,
                due,
                0,
                0,
                null,
                0,
                MessageRecord.UNSET);
    }

    private List<Long> pending() {
        return p.machine.waiting().timers(0, 0, 1_000).stream()
                .map(PendingTimer::heldId)
                .toList();
    }
}
