package io.raftmq.broker.gateway.remoting.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.config.DelayTable;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.StoredMessageWriter;
import io.raftmq.broker.gateway.remoting.lookup.FoundMessage;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.proto.TransactionTerms;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The rules for retries, half messages and recall handles. */
class HeldSendRulesTest {
    @Test
    void retriesBackOffFromLevelThreeUntilTheLimit() {
        assertThat(GroupTopics.retryLevel(0, 16, 0, DelayTable.STANDARD)).isEqualTo(3);
        assertThat(GroupTopics.retryLevel(15, 16, 0, DelayTable.STANDARD)).isEqualTo(18);
        assertThat(GroupTopics.retryLevel(Integer.MAX_VALUE - 1, Integer.MAX_VALUE, 0, DelayTable.STANDARD))
                .isEqualTo(18);
        assertThat(GroupTopics.retryLevel(5, 16, 2, DelayTable.STANDARD)).isEqualTo(2);
        assertThat(GroupTopics.retryLevel(16, 16, 0, DelayTable.STANDARD)).isZero();
        assertThat(GroupTopics.retryLevel(0, 16, -1, DelayTable.STANDARD)).isZero();
    }

    @Test
    void aDirectSendIsADeadLetterOnlyBeyondItsLimit() {
        assertThat(GroupTopics.isExhausted(header("%RETRY%g", 2, Map.of("DELAY", "4"))))
                .as("last retry")
                .isFalse();
        assertThat(GroupTopics.isExhausted(header("%RETRY%g", 2, Map.of("DELAY", "5"))))
                .as("orderly 4.x")
                .isTrue();
        assertThat(GroupTopics.isExhausted(header("%RETRY%g", 3, Map.of("DELAY", "5"))))
                .isTrue();
        assertThat(GroupTopics.isExhausted(header("orders", 3, Map.of()))).isFalse();
    }

    @Test
    void aCopyIsNeitherDeduplicatedNorExpired() {
        MessageRecord original = new MessageRecord(
                MessageRecord.HALF,
                1,
                new byte[1],
                null,
                List.of(),
                null,
                null,
                Map.of(MessageRecord.DEDUPE_KEY, "k"),
                0,
                null,
                MessageRecord.UNSET,
                0,
                2,
                null,
                0,
                1_000);
        FoundMessage failed =
                new FoundMessage(null, new StoredMessageWriter.Place("orders", 7, 0, 9, false), 1, original);

        MessageRecord copy = GroupTopics.copy(failed, "origin", 3, DelayTable.STANDARD, 500);
        assertThat(BatchKind.of(copy)).isEqualTo(BatchKind.TIMED);
        assertThat(copy.deliverAtMs()).isEqualTo(10_500);
        assertThat(copy.ttlMs()).isEqualTo(MessageRecord.UNSET);
        assertThat(copy.priority()).isEqualTo(2);
        assertThat(copy.properties()).doesNotContainKey(MessageRecord.DEDUPE_KEY);
        assertThat(MessageFields.toProperties(copy, 8, 0, 0))
                .containsEntry(MessageRecord.DEDUPE_KEY, "k")
                .containsEntry("UNIQ_KEY", failed.uniqueKey())
                .containsEntry("RETRY_TOPIC", "orders");
    }

    @Test
    void theImmunityTimeSetsTheFirstCheck() {
        assertThat(terms("5").getFirstCheckMs()).isEqualTo(5_000);
        assertThat(terms("0").getFirstCheckMs()).isEqualTo(100);
        assertThat(terms("-1").getFirstCheckMs()).isEqualTo(30_000);
        assertThat(terms("soon").getFirstCheckMs()).isEqualTo(30_000);
        assertThat(terms(Long.toString(Long.MAX_VALUE)).getTimeoutMs())
                .isEqualTo(Duration.ofHours(24).toMillis());
    }

    @Test
    void aLargeHeldIdSurvivesTheRoundTrip() {
        long heldId = (5L << 34) + 77;
        OffsetId id =
                OffsetId.unpack(OffsetId.of(1_000_000_007L, 3, heldId, true).pack());
        long ofCheck = HalfMessages.stateOffset(heldId, 9);

        assertThat(HalfMessages.heldId(id, heldId)).isEqualTo(heldId);
        assertThat(HalfMessages.heldId(id, ofCheck)).isEqualTo(heldId);
        assertThat(HalfMessages.check(id, ofCheck)).isEqualTo(9);
        assertThat(id.topicUid(1_000_000_008L)).isEqualTo(1_000_000_007L);
        assertThat(id.topicUid(1_000_000_007L)).isEqualTo(1_000_000_007L - 16_384);
    }

    @Test
    void aSendResultIsNeverTakenForACheck() {
        for (long heldId : new long[] {0, 1, 2, (1L << 33) + 2, (5L << 34) + 2}) {
            OffsetId id = OffsetId.of(7, 0, heldId, true);
            assertThat(HalfMessages.check(id, heldId)).isZero();
            assertThat(HalfMessages.check(id, HalfMessages.stateOffset(heldId, 2)))
                    .isEqualTo(2);
        }
    }

    @Test
    void onlyOurOwnRecallHandlesAreAccepted() {
        RecallHandle handle = new RecallHandle("orders", 5, "ID", 7, 3, 11);
        assertThat(RecallHandle.decode(handle.encode())).isEqualTo(handle);

        String foreign =
                Base64.getUrlEncoder().encodeToString("v1 orders broker-a 5 ID".getBytes(StandardCharsets.UTF_8));
        for (String bad : List.of("", "not base64!", foreign)) {
            assertThatThrownBy(() -> RecallHandle.decode(bad)).isInstanceOf(RefusedException.class);
        }
    }

    private static TransactionTerms terms(String immunity) {
        return HalfMessages.terms(
                header(
                        "orders",
                        0,
                        Map.of("TRAN_MSG", "true", "PGROUP", "shop", "CHECK_IMMUNITY_TIME_IN_SECONDS", immunity)),
                () -> Duration.ofSeconds(30),
                Duration.ofSeconds(30));
    }

    private static SendHeader header(String topic, int reconsumeTimes, Map<String, String> properties) {
        return new SendHeader("shop", topic, 4, 0, 0, 1, 0, properties, reconsumeTimes, 2, false);
    }

    @Test
    void aRetryAtALevelWithoutDelayDoesNotWaitForThisNodesClock() {
        FoundMessage failed = new FoundMessage(
                null, new StoredMessageWriter.Place("orders", 7, 0, 9, false), 1, MessageRecord.ofBody(1, new byte[1]));

        assertThat(GroupTopics.copy(failed, "origin", 1, DelayTable.parse("0s 5s"), 500)
                        .delayMs())
                .isOne();
    }
}
