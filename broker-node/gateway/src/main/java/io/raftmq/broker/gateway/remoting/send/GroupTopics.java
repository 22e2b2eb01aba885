package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.config.DelayTable;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.lookup.FoundMessage;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.Topic;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** The rules for what goes into a consumer group's retry and dead-letter topics. */
final class GroupTopics {
    /** The delay level of the first retry, 10 s by default. Each further one has the next level. */
    private static final int FIRST_RETRY_LEVEL = 3;

    private GroupTopics() {}

    /**
     * The delay level of a message that a consumer sends back; 0 if it becomes a dead letter.
     *
     * @param wantedLevel 0 for the usual backoff; negative for no retry
     */
    static int retryLevel(int reconsumeTimes, int maxReconsumeTimes, int wantedLevel, DelayTable delays) {
        if (wantedLevel < 0 || reconsumeTimes >= maxReconsumeTimes) {
            return 0;
        }
        return delays.clamp(wantedLevel > 0 ? wantedLevel : (long) FIRST_RETRY_LEVEL + reconsumeTimes);
    }

    /**
     * Whether a message that a consumer sends to its retry topic has used up its retries. Clients count the failed attempt before
     * they send it, except for the orderly consumer of 4.x, which is recognized by a delay level that matches the count it sends.
     */
    static boolean isExhausted(SendHeader header) {
        int times = header.reconsumeTimes();
        return SystemTopic.RETRY.matches(header.topic())
                && (times > header.maxReconsumeTimes()
                        || (times == header.maxReconsumeTimes()
                                && Integer.toString(FIRST_RETRY_LEVEL + times)
                                        .equals(header.properties().get(MessageFields.DELAY))));
    }

    /** The copy of a message whose consumption failed once more. It is due after the level's delay, or at once for level 0. */
    static MessageRecord copy(FoundMessage failed, String offsetMessageId, int level, DelayTable delays, long nowMs) {
        MessageRecord message = failed.message();
        // These come first, so that they are delivered even if a native message's properties exceed RocketMQ's limit.
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put(MessageFields.RETRY_TOPIC, failed.place().topic());
        properties.put(MessageFields.ORIGIN_MESSAGE_ID, offsetMessageId);
        properties.putAll(message.properties());
        properties.remove(MessageFields.MIRRORED);
        if (BatchKind.of(message) == BatchKind.HALF) {
            properties.put(MessageFields.TRANSACTION, "true");
        }
        MessageFields.setLevel(properties, level);
        MessageFields.suspendDedupeKey(properties);
        return new MessageRecord(
                0,
                message.bornMs(),
                message.body(),
                message.tag(),
                message.keys(),
                message.messageGroup(),
                failed.uniqueKey(),
                properties,
                message.flag(),
                message.bornHost(),
                level > 0 ? nowMs + delays.delayMs(level) : MessageRecord.UNSET,
                level,
                message.priority(),
                null,
                (int) Math.min(Integer.MAX_VALUE, message.reconsumeTimes() + 1L),
                MessageRecord.UNSET,
                level > 0 ? Math.max(1, delays.delayMs(level)) : 0);
    }

    /** Such a topic has one partition, unless an administrator added more. */
    static int partition(Topic topic) {
        return ThreadLocalRandom.current().nextInt(topic.partitions());
    }
}
