package io.raftmq.broker.gateway.common;

import io.raftmq.broker.filter.StoredProperties;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.MessageTraits;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The system properties of RocketMQ 5.5, and what a classic send does with them. Each constant is a row of docs/reference/rocketmq-properties.md. */
public enum RocketMqProperty {
    TAG(Handling.HONORED, "TAGS"),
    KEYS(Handling.HONORED, "KEYS"),
    UNIQUE_ID(Handling.HONORED, "UNIQ_KEY"),
    MESSAGE_GROUP(Handling.HONORED, "__SHARDINGKEY"),
    PRIORITY(Handling.HONORED, StoredProperties.PRIORITY),
    LITE_TOPIC(Handling.HONORED, LiteTopics.PROPERTY),
    DELAY_LEVEL(Handling.HONORED, "DELAY"),
    TIMER_DELAY(Handling.HONORED, "TIMER_DELAY_SEC TIMER_DELAY_MS"),
    TIMER_DUE(Handling.HONORED, "TIMER_DELIVER_MS"),
    TIMER_USED(Handling.HONORED, "TIMER_OUT_MS"),
    TIMER_CANCELLATION(Handling.HONORED, "TIMER_DEL_UNIQKEY"),
    TRANSACTION(Handling.HONORED, "TRAN_MSG PGROUP"),
    FIRST_CHECK(Handling.HONORED, "CHECK_IMMUNITY_TIME_IN_SECONDS"),
    REPLY(Handling.HONORED, "REPLY_TO_CLIENT CORRELATION_ID"),
    RETRY_ORIGIN(Handling.HONORED, "RETRY_TOPIC ORIGIN_MESSAGE_ID"),
    RETRY_COUNTS(Handling.HONORED, "RECONSUME_TIME MAX_RECONSUME_TIMES"),
    TRACE_CONTEXT(Handling.HONORED, "TRACE_CONTEXT"),
    BORN_HOST(Handling.HONORED, "__BORNHOST"),
    DEAD_LETTER_TOPIC(Handling.HONORED, "DLQ_ORIGIN_TOPIC"),
    DEAD_LETTER_ID(Handling.HONORED, "DLQ_ORIGIN_MESSAGE_ID"),
    LIGHT_QUEUES(Handling.REPORTED, "INNER_MULTI_DISPATCH"),
    CLOUD_TIMER(Handling.REPORTED, "__STARTDELIVERTIME"),
    WAIT(Handling.REMOVED, "WAIT"),
    DELIVERY(Handling.REMOVED, "CLUSTER MSG_REGION TRACE_ON MIN_OFFSET MAX_OFFSET POP_CK"),
    CHECKSUM(Handling.REMOVED, "__CRC32#"),
    BROKER_OUTPUT(Handling.KEPT, "REAL_TOPIC REAL_QID TRANSACTION_CHECK_TIMES PUSH_REPLY_TIME"),
    BROKER_INTERNAL(Handling.KEPT, """
            TIMER_ENQUEUE_MS TIMER_DEQUEUE_MS TIMER_ROLL_TIMES TIMER_ROLL_LABEL TIMER_DELAY_LEVEL
            TRAN_PREPARED_QUEUE_OFFSET TRANS_OFFSET __transactionId__ ORIGIN_GROUP POP_CK_OFFSET
            INNER_NUM INNER_BASE INNER_MULTI_QUEUE_OFFSET DUP_INFO BORN_TIMESTAMP TRANSFER_FLAG"""),
    CLIENT_ONLY(Handling.KEPT, """
            TTL MSG_TYPE ARRIVE_TIME CONSUME_START_TIME 1ST_POP_TIME INSTANCE_ID BUYER_ID CORRECTION_FLAG MQ2_FLAG
            EXTEND_UNIQ_INFO REDIRECT PROPERTY_FORWARD_QUEUE_ID
            __RMQ.TRANSIENT.TOPIC_SYS_FLAG __RMQ.TRANSIENT.GROUP_SYS_FLAG""");

    public enum Handling {
        HONORED,
        /** Stored without effect; see {@link IgnoredProperties}. */
        REPORTED,
        REMOVED,
        /** Stored like a user property, since it asks nothing of a broker. */
        KEPT
    }

    private static final Map<String, RocketMqProperty> BY_NAME = Arrays.stream(values())
            .flatMap(row -> row.names().stream().map(name -> Map.entry(name, row)))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));

    private static final Set<String> UNRESERVED = Set.copyOf(split("""
            __SHARDINGKEY CHECK_IMMUNITY_TIME_IN_SECONDS TRACE_CONTEXT INNER_MULTI_DISPATCH __STARTDELIVERTIME
            TRANSACTION_CHECK_TIMES TIMER_ROLL_LABEL TRANS_OFFSET __transactionId__ INNER_NUM INNER_BASE REDIRECT
            PROPERTY_FORWARD_QUEUE_ID __RMQ.TRANSIENT.TOPIC_SYS_FLAG __RMQ.TRANSIENT.GROUP_SYS_FLAG"""));

    private final Handling handling;
    private final String names;
    private final String key;

    RocketMqProperty(Handling handling, String names) {
        this.handling = handling;
        this.names = names;
        this.key = split(names).get(0);
    }

    private static List<String> split(String names) {
        return List.of(names.split("\\s+", -1));
    }

    public Handling handling() {
        return handling;
    }

    public List<String> names() {
        return split(names);
    }

    /** The row's first name. */
    public String key() {
        return key;
    }

    /** Null for a user property. */
    public static @Nullable RocketMqProperty named(String name) {
        return BY_NAME.get(name);
    }

    public static boolean isRemoved(String name) {
        RocketMqProperty row = named(name);
        return row != null && row.handling == Handling.REMOVED;
    }

    /** Whether RocketMQ refuses the name for a user property, and hides it from gRPC consumers. */
    public static boolean isReserved(String name) {
        return BY_NAME.containsKey(name) && !UNRESERVED.contains(name);
    }

    /** The priority that the properties ask for, capped at the highest; negative if they have no valid one. */
    public static int priority(Map<String, String> properties) {
        long asked = number(properties.get(PRIORITY.key));
        return asked < 0 ? -1 : (int) Math.min(asked, MessageTraits.MAX_PRIORITY);
    }

    /** -1 if the value is absent or not a number, which RocketMQ treats alike. */
    public static long number(@Nullable String value) {
        try {
            return value == null ? -1 : Long.parseLong(value);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
