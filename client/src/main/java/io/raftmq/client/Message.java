package io.raftmq.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A message to send. It is immutable and thread-safe, except that the body array is not copied: do not modify it until
 * the send completes.
 */
public final class Message {
    /** The maximum number of keys in a message. */
    public static final int MAX_KEYS = 16;
    /** The property that holds the {@link #dedupeKey}. Consumers can read it. */
    public static final String DEDUPE_KEY = "raftmq.dedupe-key";

    /** The property that holds the {@link #timerKey}. Consumers can read it. */
    public static final String TIMER_KEY = "raftmq.timer-key";

    // The public API and the wire package cannot use each other. MessageRulesTest keeps their forms of these rules
    // equal.
    private static final String TIMER_STORED = "raftmq.timer-stored";
    private static final String CANCEL_TIMER = "raftmq.cancel-timer";
    private static final String LITE_TOPIC = "__LITE_TOPIC";
    private static final Pattern LITE_TOPIC_NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final int MAX_TIMER_KEY_BYTES = 1_024;

    private static final Duration LONGEST_LIFE = Duration.ofDays(3_650);

    private final String topic;
    private final byte[] body;
    private final @Nullable String tag;
    private final List<String> keys;
    private final Map<String, String> properties;
    private final @Nullable String messageGroup;
    private final @Nullable String partitionKey;
    private final @Nullable String uniqueId;
    private final int partition;
    private final int flag;
    private final int priority;
    private final @Nullable Instant deliverAt;
    private final @Nullable Duration delay;
    private final @Nullable Duration timeToLive;
    private final int delayLevel;

    private Message(Builder builder) {
        Checks.topic(builder.topic);
        Checks.between(builder.partition, -1, 9_999, "partition");
        Checks.between(builder.priority, 0, 9, "priority");
        Checks.between(builder.delayLevel, 0, DelayLevels.COUNT, "delay level");
        topic = builder.topic;
        body = builder.body;
        tag = builder.tag;
        keys = builder.keys.isEmpty() ? List.of() : List.copyOf(builder.keys);
        // Not Map.copyOf: the order of the properties is kept as the sender gave it.
        properties = builder.properties.isEmpty()
                ? Collections.emptyMap() // unlike Map.of(), it answers without hashing
                : Collections.unmodifiableMap(new LinkedHashMap<>(builder.properties));
        messageGroup = builder.messageGroup != null ? builder.messageGroup : builder.liteTopic;
        Checks.require(
                builder.liteTopic == null || builder.liteTopic.equals(messageGroup),
                "a message cannot have both a lite topic and another message group");
        partitionKey = builder.partitionKey;
        partition = builder.partition;
        flag = builder.flag;
        uniqueId = builder.uniqueId;
        Checks.require(keys.size() <= MAX_KEYS, "a message must have at most " + MAX_KEYS + " keys");
        priority = builder.priority;
        deliverAt = builder.deliverAt;
        delay = builder.delay;
        delayLevel = builder.delayLevel;
        timeToLive = builder.timeToLive;
        Checks.require(
                priority == 0 || messageGroup == null,
                "a message cannot have both a priority and a message group: a group's messages keep their" + " order");
        if (timeToLive != null) {
            Checks.between(timeToLive, Duration.ofMillis(1), LONGEST_LIFE, "timeToLive");
        }
        if (!properties.isEmpty()) {
            checkTimerKey();
        }
    }

    private void checkTimerKey() {
        String key = properties.get(TIMER_KEY);
        boolean forwarded = deliverAt == null && properties.containsKey(TIMER_STORED);
        if (key != null && !forwarded) {
            Checks.require(
                    !key.isEmpty() && key.getBytes(StandardCharsets.UTF_8).length <= MAX_TIMER_KEY_BYTES,
                    "a timer key must have 1 to " + MAX_TIMER_KEY_BYTES + " bytes");
            Checks.require(
                    messageGroup == null && dedupeKey() == null && partition < 0 && partitionKey == null,
                    "a timer key chooses the partition, so its message cannot have a message group, a dedupe key, a partition or a partition key");
            Checks.require(
                    deliverAt != null,
                    "a message with a timer key needs a delay or a delivery time, and cannot be in a transaction");
        }
        Checks.require(
                !properties.containsKey(CANCEL_TIMER),
                "the property " + CANCEL_TIMER
                        + " is only for RocketMQ's clients; cancel by key with Admin.cancelTimers, raftmq timer cancel or the HTTP API");
    }

    /** Creates a message that has only a body. */
    public static Message of(String topic, byte[] body) {
        return builder(topic).body(body).build();
    }

    public static Builder builder(String topic) {
        return new Builder(topic);
    }

    public String topic() {
        return topic;
    }

    /** Returns the body array itself, not a copy. */
    public byte[] body() {
        return body;
    }

    /** Returns the tag by which consumers can filter, or null. */
    public @Nullable String tag() {
        return tag;
    }

    /** Returns the business keys by which the message can be found. They do not affect the choice of partition. */
    public List<String> keys() {
        return keys;
    }

    /** Returns the properties in insertion order. */
    public Map<String, String> properties() {
        return properties;
    }

    /**
     * Returns the message group, or null. Messages of one group go to one partition and are delivered one at a time, in
     * the order in which a producer sent them. Adding partitions does not move a group. An explicit
     * {@link #partition()} or a partition selector takes precedence, and order then holds only within the chosen
     * partition.
     */
    public @Nullable String messageGroup() {
        return messageGroup;
    }

    /**
     * Returns the partition key, or null. Messages with the same key go to the same partition while the partition count
     * is unchanged.
     */
    public @Nullable String partitionKey() {
        return partitionKey;
    }

    /**
     * Returns the sender's own id for the message, or null. It can find the message even if the outcome of the send is
     * unknown.
     */
    public @Nullable String uniqueId() {
        return uniqueId;
    }

    /** Returns the key under which the message is stored only once within its topic's dedupe window, or null. */
    public @Nullable String dedupeKey() {
        return properties.get(DEDUPE_KEY);
    }

    /** Returns the key under which this delayed message replaces a pending one, or null. */
    public @Nullable String timerKey() {
        return deliverAt == null ? null : properties.get(TIMER_KEY);
    }

    /** Returns the requested partition, or -1 for any. */
    public int partition() {
        return partition;
    }

    /** Returns an application-defined number. */
    public int flag() {
        return flag;
    }

    /**
     * Returns the priority, from 0 (normal) to 9. Within a partition, a consumer group receives higher priorities
     * first. A steady stream of high priorities starves lower ones.
     */
    public int priority() {
        return priority;
    }

    /** Returns the earliest delivery time, or null for immediate delivery. */
    public @Nullable Instant deliverAt() {
        return deliverAt;
    }

    /** The delay that {@link #deliverAt()} was computed from; null if it was set as a time, or not at all. */
    public @Nullable Duration delay() {
        return delay;
    }

    /**
     * Returns how long the message may be delivered after it enters the queue (for a delayed message, after it is due),
     * by the broker's clock. It is 1 ms to 10 years, or null for as long as the message is retained.
     */
    public @Nullable Duration timeToLive() {
        return timeToLive;
    }

    /** Returns the requested delay level, 1 to 18, or 0 for none. */
    public int delayLevel() {
        return delayLevel;
    }

    /** Returns a builder initialized with every attribute of this message. */
    public Builder toBuilder() {
        Builder same = new Builder(topic);
        same.body = body;
        same.tag = tag;
        same.keys = new ArrayList<>(keys);
        same.properties = new LinkedHashMap<>(properties);
        same.messageGroup = messageGroup;
        same.partitionKey = partitionKey;
        same.uniqueId = uniqueId;
        same.partition = partition;
        same.flag = flag;
        same.priority = priority;
        same.deliverAt = deliverAt;
        same.delay = delay;
        same.timeToLive = timeToLive;
        same.delayLevel = delayLevel;
        return same;
    }

    @Override
    public String toString() {
        return "Message[topic=" + topic + ", body=" + body.length + " bytes, tag=" + Escapes.line(tag) + ", keys="
                + Escapes.line(keys) + "]";
    }

    /** Builds a {@link Message}, whose accessors document each attribute. Not thread-safe. */
    public static final class Builder {
        private final String topic;
        private byte[] body = new byte[0];
        private @Nullable String tag;
        private List<String> keys = List.of();
        private Map<String, String> properties = Map.of();
        private @Nullable String messageGroup;
        private @Nullable String liteTopic;
        private @Nullable String partitionKey;
        private @Nullable String uniqueId;
        private int partition = -1;
        private int flag;
        private int priority;
        private @Nullable Instant deliverAt;
        private @Nullable Duration delay;
        private @Nullable Duration timeToLive;
        private int delayLevel;

        private Builder(String topic) {
            this.topic = topic;
        }

        /** Sets the body, which is empty by default. The array is not copied. */
        public Builder body(byte[] value) {
            body = Checks.notNull(value, "body");
            return this;
        }

        /** Sets the body to a string encoded as UTF-8. */
        public Builder body(String value) {
            return body(Checks.notNull(value, "body").getBytes(StandardCharsets.UTF_8));
        }

        public Builder tag(@Nullable String value) {
            tag = value;
            return this;
        }

        /**
         * Sets the sender's own id for the message, by which {@link Admin#find} can find it. There is none by default.
         */
        public Builder uniqueId(@Nullable String value) {
            uniqueId = value;
            return this;
        }

        /** Adds a key. A message has at most {@value Message#MAX_KEYS}. */
        public Builder key(String value) {
            if (keys.isEmpty()) {
                keys = new ArrayList<>(2);
            }
            keys.add(Checks.notNull(value, "key"));
            return this;
        }

        /** Sets a property. Neither its name nor its value may be null. */
        public Builder property(String name, String value) {
            Checks.notNull(name, "a property's name");
            if (value == null) {
                throw new NullPointerException("the value of property " + Escapes.line(name) + " must not be null");
            }
            if (properties.isEmpty()) {
                properties = new LinkedHashMap<>();
            }
            properties.put(name, value);
            return this;
        }

        public Builder messageGroup(@Nullable String value) {
            messageGroup = value;
            return this;
        }

        /**
         * Sends the message to a lite topic of its topic, which must have lite topics. The name becomes its message group.
         *
         * @param value 1 to 64 letters, digits, {@code -} or {@code _}
         */
        public Builder liteTopic(String value) {
            Checks.require(
                    LITE_TOPIC_NAME.matcher(Checks.notNull(value, "liteTopic")).matches(),
                    "the name of a lite topic must have 1 to 64 letters, digits, - or _");
            liteTopic = value;
            return property(LITE_TOPIC, value);
        }

        public Builder partitionKey(@Nullable String value) {
            partitionKey = value;
            return this;
        }

        /**
         * Sets a dedupe key of at most 1,024 bytes. Within the topic's dedupe window (default 4 h), a later message
         * with the same key from any producer is not stored. Its receipt has the first message's id and is marked as a
         * duplicate.
         *
         * <p>Keys are remembered per partition, so all messages with one key must go to the same partition. Unless
         * something else chooses the partition, the key selects one of those that the topic was created with.
         *
         * <p>A delayed message takes its key when it is stored, and frees it if it is cancelled. A transactional
         * message takes its key when the transaction begins, and frees it on rollback. While the transaction is open,
         * sends with that key are retried and eventually fail with BUSY. A transaction whose key is already taken fails
         * with DEDUPE_KEY_TAKEN.
         */
        public Builder dedupeKey(String value) {
            Checks.require(!Checks.notNull(value, "dedupeKey").isEmpty(), "dedupeKey must not be empty");
            Checks.utf8AtMost(value, 1_024, "dedupeKey");
            return property(DEDUPE_KEY, value);
        }

        /**
         * Sets a timer key of 1 to 1,024 bytes. The message atomically replaces the topic's pending message with the same
         * timer key, and {@link Admin#cancelTimers} cancels it.
         *
         * <p>The message needs a delay or a delivery time, which may have passed. The key chooses the partition, even if
         * the producer has a selector, so {@link #build} refuses it beside a message group, a dedupe key, a partition or a
         * partition key.
         */
        public Builder timerKey(String value) {
            property(TIMER_KEY, Checks.notNull(value, "timerKey"));
            properties.remove(TIMER_STORED);
            return this;
        }

        /** Sets the partition, overriding keys and selectors. The default, -1, requests none. */
        public Builder partition(int value) {
            partition = value;
            return this;
        }

        public Builder flag(int value) {
            flag = value;
            return this;
        }

        public Builder priority(int value) {
            priority = value;
            return this;
        }

        /**
         * Sets the delivery time, with millisecond precision. The message is never delivered earlier by the cluster's
         * clock. Null (the default) or a past time means now. A time more than 366 days ahead fails the send with
         * DELIVERY_TIME_TOO_FAR. Until the message is due, {@link Admin#cancelTimer} can cancel it by the id in its
         * receipt.
         */
        public Builder deliverAt(@Nullable Instant value) {
            deliverAt = value;
            delay = null;
            delayLevel = 0;
            return this;
        }

        /** Like {@link #deliverAt(Instant)}, with a delay counted from this call. It holds even if clocks are wrong; the time that the send takes is added. */
        public Builder delay(Duration value) {
            deliverAt(Instant.now().plus(Checks.notNull(value, "delay")));
            delay = value;
            return this;
        }

        /**
         * Sets one of RocketMQ's 18 delay levels, counted from this call: 1 s, 5 s, 10 s, 30 s, each minute from 1 to
         * 10 min, 20 min, 30 min, 1 h and 2 h. Level 0 removes the delay.
         */
        public Builder delayLevel(int value) {
            if (value < 1 || value > DelayLevels.COUNT) {
                deliverAt(null);
            } else {
                delay(DelayLevels.of(value));
            }
            delayLevel = value;
            return this;
        }

        /** Sets how long the message may wait for delivery. The default, null, means as long as it is retained. */
        public Builder timeToLive(@Nullable Duration value) {
            timeToLive = value;
            return this;
        }

        /**
         * Builds the message.
         *
         * @throws IllegalArgumentException if the topic name, partition, number of keys, priority, delay level or time
         *     to live is invalid, or the message has both a priority and a message group
         */
        public Message build() {
            return new Message(this);
        }
    }
}
