package io.raftmq.spring;

import io.raftmq.client.Message;

/**
 * The headers of a Spring message that stand for attributes of a {@link Message}. Other headers are its properties. The
 * tag, keys, flag and delay level have RocketMQ's names. A send ignores the headers that describe a received message.
 */
public final class RaftMqHeaders {
    /** The tag. */
    public static final String TAG = "TAGS";
    /** The keys, separated by spaces. A sender may also give a collection. */
    public static final String KEYS = "KEYS";
    /** An application-defined integer. */
    public static final String FLAG = "FLAG";
    /** The message group, whose messages are consumed in order. */
    public static final String MESSAGE_GROUP = "raftmq_messageGroup";
    /** The priority, 0 to 9. */
    public static final String PRIORITY = "raftmq_priority";
    /** For sending: the partition. */
    public static final String PARTITION = "raftmq_partition";
    /** For sending: a key that selects the partition. */
    public static final String PARTITION_KEY = "raftmq_partitionKey";
    /** For sending: the sender's own id for the message. */
    public static final String UNIQUE_ID = "raftmq_uniqueId";
    /** For sending: the key under which the message is stored only once. */
    public static final String DEDUPE_KEY = Message.DEDUPE_KEY;
    /** For sending: the key under which a delayed message replaces a pending one, and can be cancelled. */
    public static final String TIMER_KEY = Message.TIMER_KEY;
    /** For sending: the delay, as a {@code Duration} or text such as {@code 30s}. */
    public static final String DELAY = "raftmq_delay";
    /** For sending: one of RocketMQ's 18 delay levels. */
    public static final String DELAY_LEVEL = "DELAY";
    /** For sending: the delivery time, as an {@code Instant}. */
    public static final String DELIVER_AT = "raftmq_deliverAt";
    /** For sending: how long the message may wait for delivery, as a {@code Duration}. */
    public static final String TIME_TO_LIVE = "raftmq_timeToLive";
    /** A received message's topic. */
    public static final String RECEIVED_TOPIC = "raftmq_receivedTopic";
    /** A received message's id, as text. */
    public static final String RECEIVED_ID = "raftmq_receivedId";
    /** A received message's partition. */
    public static final String RECEIVED_PARTITION = "raftmq_receivedPartition";
    /** A received message's offset. */
    public static final String RECEIVED_OFFSET = "raftmq_receivedOffset";
    /** The delivery attempt, starting at 1. */
    public static final String RECEIVED_ATTEMPT = "raftmq_receivedAttempt";

    private RaftMqHeaders() {}
}
