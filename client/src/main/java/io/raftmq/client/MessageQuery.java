package io.raftmq.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Selects stored messages for {@link Admin#find}. Immutable.
 *
 * @param topic the topic to search
 * @param partition the partition to search, or -1 for all
 * @param key one of the message's keys, or null
 * @param uniqueId the sender's own id for the message, or null; it cannot be combined with a key
 * @param from the earliest store time, inclusive; null for the oldest retained message
 * @param to the latest store time, exclusive; null for now
 * @param filter an additional filter; it cannot be combined with a key or unique id
 */
public record MessageQuery(
        String topic,
        int partition,
        @Nullable String key,
        @Nullable String uniqueId,
        @Nullable Instant from,
        @Nullable Instant to,
        Filter filter) {
    public MessageQuery {
        Checks.topic(topic);
        Checks.notNull(filter, "filter");
        Checks.between(partition, -1, 9_999, "partition");
        Checks.require(key == null || uniqueId == null, "specify a key or a unique id, not both");
        Checks.require(
                (key == null && uniqueId == null) || filter.equals(Filter.all()),
                "a filter can be combined with a time range, but not with a key or a unique id");
    }

    /** Returns a query for the messages that have a key. */
    public static MessageQuery byKey(String topic, String key) {
        return new MessageQuery(topic, -1, Checks.notNull(key, "key"), null, null, null, Filter.all());
    }

    /** Returns a query for the messages that have a unique id. There can be several if a sender reused it. */
    public static MessageQuery byUniqueId(String topic, String uniqueId) {
        return new MessageQuery(topic, -1, null, Checks.notNull(uniqueId, "uniqueId"), null, null, Filter.all());
    }

    /** Returns a query for the messages stored in a time range. */
    public static MessageQuery byTime(String topic, @Nullable Instant from, @Nullable Instant to) {
        return new MessageQuery(topic, -1, null, null, from, to, Filter.all());
    }

    /** Returns a copy restricted to a range of store times. */
    public MessageQuery between(@Nullable Instant newFrom, @Nullable Instant newTo) {
        return new MessageQuery(topic, partition, key, uniqueId, newFrom, newTo, filter);
    }

    /** Returns a copy restricted to one partition. */
    public MessageQuery in(int onlyPartition) {
        return new MessageQuery(topic, onlyPartition, key, uniqueId, from, to, filter);
    }

    /** Returns a copy restricted to messages that match a filter. */
    public MessageQuery passing(Filter newFilter) {
        return new MessageQuery(topic, partition, key, uniqueId, from, to, newFilter);
    }
}
