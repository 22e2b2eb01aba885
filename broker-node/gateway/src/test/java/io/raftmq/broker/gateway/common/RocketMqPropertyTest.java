package io.raftmq.broker.gateway.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.config.DelayTable;
import io.raftmq.broker.gateway.grpc.codec.DeliveredMessages;
import io.raftmq.broker.gateway.grpc.codec.SentMessages;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import io.raftmq.broker.gateway.grpc.proto.SystemProperties;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.codec.SentMessage;
import io.raftmq.client.wire.MessageRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RocketMqPropertyTest {
    private static final long NOW = 1_000;

    private static MessageRecord sent(String how, String pairs) {
        Map<String, String> properties = Arrays.stream(pairs.split(" ", -1))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        SentMessage classic = new SentMessage(0, new byte[1], properties);
        return switch (how) {
            case "grpc" -> grpc(properties, SystemProperties.newBuilder());
            case "migrated" -> MessageFields.toDeliveredRecord(classic, 1, "host", 0);
            default ->
                MessageFields.toRecord(
                        classic,
                        new MessageFields.Envelope(1, "host", 0, how.equals("half")),
                        DelayTable.STANDARD,
                        NOW);
        };
    }

    private static MessageRecord grpc(Map<String, String> properties, SystemProperties.Builder system) {
        return SentMessages.toRecord(
                Message.newBuilder()
                        .putAllUserProperties(properties)
                        .setSystemProperties(system.setMessageId("id"))
                        .build(),
                100,
                NOW);
    }

    private static SystemProperties.Builder delivered(MessageRecord record) {
        return new DeliveredMessages(Resource.getDefaultInstance(), 1, 0).describe(new StoredRecord(0, NOW, record));
    }

    @Test
    void theReferenceHasEveryRowAndEveryGrpcField() throws Exception {
        String page = Files.readString(Path.of("../../docs/reference/rocketmq-properties.md"));
        assertThat(page.lines()
                        .filter(line -> line.startsWith("| `"))
                        .map(line -> line.substring(0, line.lastIndexOf(" | "))))
                .containsExactlyElementsOf(Arrays.stream(RocketMqProperty.values())
                        .map(row -> "| `" + String.join("`, `", row.names()) + "` | "
                                + row.handling().name().toLowerCase(Locale.ROOT))
                        .toList());
        assertThat(SystemProperties.getDescriptor().getFields())
                .allSatisfy(field -> assertThat(page).containsPattern("(?m)^\\| (\\w+, )*" + field.getName() + "[, ]"));
    }

    @ParameterizedTest
    @CsvSource({
        "classic,3,3,3",
        "classic,0,0,0",
        "classic,50,9,50",
        "classic,-4294967295,0,-4294967295",
        "classic,high,0,high",
        "migrated,3,3,3",
        "half,3,0,",
        "classic,3 DELAY=1,0,",
        "classic,3 TIMER_DELAY_MS=5,0,",
        "classic,3 __SHARDINGKEY=k,0,",
        "classic,3 DELAY=0,3,3",
        "classic,3 TIMER_DELAY_MS=5 TIMER_OUT_MS=7,3,3"
    })
    void aPriorityCountsUnlessTheMessageHasAnotherType(String how, String value, int stored, String shown) {
        MessageRecord record = sent(how, "_SYS_MSG_PRIORITY_=" + value);
        assertThat(record.priority()).isEqualTo(stored);
        assertThat(MessageFields.toProperties(record, 1, 0, 0).get("_SYS_MSG_PRIORITY_"))
                .isEqualTo(shown);
        assertThat(IgnoredProperties.find(record.properties(), record, NOW)).isNull();
    }

    @Test
    void thePriorityFieldOverridesAForwardedPropertyAndYieldsToAMessageGroup() {
        Map<String, String> forwarded = Map.of("_SYS_MSG_PRIORITY_", "7");
        SystemProperties.Builder system = SystemProperties.newBuilder().setPriority(2);
        assertThat(MessageFields.toProperties(grpc(forwarded, system), 1, 0, 0))
                .containsEntry("_SYS_MSG_PRIORITY_", "2");
        assertThat(delivered(grpc(forwarded, system)).getPriority()).isEqualTo(2);
        assertThat(delivered(grpc(forwarded, system.setMessageGroup("k"))).hasPriority())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "classic,INNER_MULTI_DISPATCH=%LMQ%a,light",
        "grpc,INNER_MULTI_DISPATCH=%LMQ%a,light",
        "classic,__STARTDELIVERTIME=2000,timer",
        "classic,__LITE_TOPIC=a,--lite",
        "classic,raftmq.cancelTimer=a,raftmq.cancel-timer?",
        "classic,raftmq.timer-cancel=a,raftmq.cancel-timer?",
        "grpc,raftmq.timer_key=a,raftmq.timer-key?",
        "grpc,RAFTMQ_DEDUP_KEY=a,raftmq.dedupe-key?",
        "half,DELAY=2,commit",
        "half,TIMER_DELAY_SEC=2,commit",
        "half,TIMER_DELIVER_MS=2000,commit",
        "grpc,TIMER_DELAY_MS=2,setter",
        "grpc,TAGS=a,setter",
        "grpc,KEYS=a,setter",
        "grpc,__SHARDINGKEY=a,setter",
        "grpc,_SYS_MSG_PRIORITY_=1,setter"
    })
    void aPropertyWithoutEffectIsFound(String how, String pair, String why) {
        MessageRecord record = sent(how, pair);
        assertThat(IgnoredProperties.find(record.properties(), record, NOW))
                .contains(pair.substring(0, pair.indexOf('=')), why);
    }

    @ParameterizedTest
    @CsvSource({
        "classic,__STARTDELIVERTIME=5",
        "classic,__STARTDELIVERTIME=2000 DELAY=1",
        "classic,TIMER_DELIVER_MS=5",
        "classic,TIMER_DELIVER_MS=2000 TIMER_DEL_UNIQKEY=a",
        "classic,__LITE_TOPIC=a __SHARDINGKEY=a",
        "grpc,raftmq.timer-key=a raftmq.cancel-timer=a raftmq.dedupe-key=a",
        "grpc,raftmq.timer-stored=true raftmq.origin-dedupe-key=a raftmq.source=a timerKey=a",
        "half,DELAY=0",
        "half,TIMER_DELAY_SEC=2 TIMER_OUT_MS=5",
        "grpc,TIMER_DELAY_SEC=2 TIMER_OUT_MS=5 PGROUP=g TTL=5",
        "grpc,DELAY=long"
    })
    void aPropertyThatAsksForNothingMoreIsNotReported(String how, String pairs) {
        MessageRecord record = sent(how, pairs);
        assertThat(IgnoredProperties.find(record.properties(), record, NOW)).isNull();
    }

    @Test
    void grpcConsumersGetTheFieldsOfAMigratedMessage() {
        SystemProperties.Builder system = delivered(sent(
                "migrated",
                "TRACE_CONTEXT=t __BORNHOST=h TIMER_DELIVER_MS=1000 DLQ_ORIGIN_TOPIC=o DLQ_ORIGIN_MESSAGE_ID=i"));
        assertThat(system.getTraceContext()).isEqualTo("t");
        assertThat(system.getBornHost()).isEqualTo("h");
        assertThat(system.getDeliveryTimestamp().getSeconds()).isOne();
        assertThat(system.getDeadLetterQueue().getTopic()).isEqualTo("o");
        assertThat(system.getDeadLetterQueue().getMessageId()).isEqualTo("i");
    }
}
