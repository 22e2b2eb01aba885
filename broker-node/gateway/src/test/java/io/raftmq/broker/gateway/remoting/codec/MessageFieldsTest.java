package io.raftmq.broker.gateway.remoting.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.config.DelayTable;
import io.raftmq.client.wire.MessageRecord;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MessageFieldsTest {
    private static final long NOW = 1_000_000;

    private static MessageRecord stored(Map<String, String> properties, boolean half) {
        return MessageFields.toRecord(
                new SentMessage(9, "body".getBytes(UTF_8), properties),
                new MessageFields.Envelope(5, "127.0.0.1:1", 2, half),
                DelayTable.STANDARD,
                NOW);
    }

    private static long due(String name, String value) {
        return stored(Map.of(name, value), false).deliverAtMs();
    }

    @Test
    void rocketMqsPropertiesBecomeFieldsAndBack() {
        Map<String, String> sent =
                Map.of("TAGS", "paid", "KEYS", "a b", "UNIQ_KEY", "7F", "__SHARDINGKEY", "k", "own", "1");
        MessageRecord record = stored(sent, false);
        assertThat(List.of(
                        record.tag(),
                        record.keys(),
                        record.uniqueId(),
                        record.messageGroup(),
                        record.properties(),
                        record.flag(),
                        record.reconsumeTimes()))
                .isEqualTo(List.of("paid", List.of("a", "b"), "7F", "k", Map.of("own", "1"), 9, 2));
        assertThat(MessageFields.toProperties(record, 1, 0, 0)).isEqualTo(sent);
        assertThat(stored(Map.of("WAIT", "true", "MAX_OFFSET", "3"), false).properties())
                .isEmpty();
    }

    @Test
    void keysKeepTheirTextBeyondWhatARecordHolds() {
        String seventeen = IntStream.range(0, 17).mapToObj(i -> "k" + i).collect(Collectors.joining(" "));
        assertThat(stored(Map.of("KEYS", seventeen), false).keys()).hasSize(16);
        for (String keys : List.of(seventeen, "a  a ", " ")) {
            assertThat(MessageFields.toProperties(stored(Map.of("KEYS", keys), false), 1, 0, 0))
                    .containsEntry("KEYS", keys);
        }
    }

    @Test
    void delaysBecomeADeliveryTime() {
        assertThat(due("DELAY", "3")).isEqualTo(NOW + 10_000);
        assertThat(due("DELAY", "99")).isEqualTo(NOW + 7_200_000);
        assertThat(due("DELAY", "-1")).isEqualTo(MessageRecord.UNSET);
        assertThat(due("TIMER_DELAY_SEC", "2")).isEqualTo(NOW + 2_000);
        assertThat(due("TIMER_DELAY_SEC", "" + Long.MAX_VALUE)).isGreaterThan(NOW);
        assertThat(due("TIMER_DELAY_MS", "2")).isEqualTo(NOW + 2);
        assertThat(due("TIMER_DELIVER_MS", "2000000")).isEqualTo(2_000_000);
        assertThat(due("TIMER_DELIVER_MS", "1")).isEqualTo(MessageRecord.UNSET);
        assertThatThrownBy(() -> due("DELAY", "soon")).hasMessageContaining("DELAY is not a number");
        assertThat(stored(Map.of("DELAY", "3"), true).deliverAtMs()).isEqualTo(MessageRecord.UNSET);
    }

    @Test
    void aNativeMessageGetsAUniqueKeyFromItsPlace() {
        assertThat(MessageFields.toProperties(MessageRecord.ofBody(0, new byte[0]), 10, 2, 255))
                .isEqualTo(Map.of("UNIQ_KEY", "000000008000000A00020000000000FF"));
    }
}
