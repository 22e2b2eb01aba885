package io.raftmq.broker.tool.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.SystemTopic;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The messages that POP groups have received at the source and not acknowledged. POP commits an offset on delivery, and writes a
 * checkpoint. Checkpoints and acks wait in the timer topic, and meet in the revive log, from which the broker copies what lacks an ack
 * to a retry topic. This reads the three in that order, so that a message cannot slip between them.
 */
final class PopState {
    static final String REVIVE_PREFIX = "rmq_sys_REVIVE_LOG_";

    private static final String REVIVE_GROUP = "CID_RMQ_SYS_REVIVE_GROUP";
    /** Half of what a shared group may have outstanding in a partition. */
    private static final int MAX_UNFINISHED = 50_000;

    private static final int MAX_TRACKED = 500_000;

    private final Source source;
    private final Set<String> groups;
    private final Set<String> seen = new HashSet<>();
    /** Whether each delivery has an ack. */
    private final Map<Delivery, Boolean> deliveries = new LinkedHashMap<>();

    private @Nullable String unknown;

    /** A message in an application's topic, or in a POP retry topic. */
    record Place(String topic, SourceQueue queue, long offset) {}

    private record Delivery(String group, Place place, long startOffset, long popTimeMs) {}

    /** @param before read before this, so that each offset in it is covered by a checkpoint that this finds */
    PopState(Source source, Set<String> groups, SourceOffsets before) {
        this.source = source;
        this.groups = groups;
        try {
            if (!groups.isEmpty()) {
                source.brokers().forEach(broker -> read(broker, before));
            }
        } catch (IllegalStateException e) {
            unknown = String.valueOf(e.getMessage());
        }
    }

    /** The application's topic if {@code topic} is one of the group's POP retry topics, and otherwise {@code topic} itself. */
    static String baseTopic(String group, String topic) {
        String prefix = SystemTopic.RETRY.of(group);
        return topic.startsWith(prefix + "_") || topic.startsWith(prefix + "+")
                ? topic.substring(prefix.length() + 1)
                : topic;
    }

    static List<String> retryTopics(String group, SourceOffsets offsets) {
        return offsets.topics(group).stream()
                .filter(topic -> !baseTopic(group, topic).equals(topic))
                .toList();
    }

    /** Why the checkpoints could not be read; null if they were. */
    @Nullable
    String unknown() {
        return unknown;
    }

    /** Whether the source retains a trace of POP consumption by the group. */
    boolean hasPopped(String group, SourceOffsets offsets) {
        return seen.contains(group) || !retryTopics(group, offsets).isEmpty();
    }

    /**
     * What the group is owed from before its offsets. A message may be listed both with its topic and with a retry topic.
     *
     * @param after read after this, so that it has every retry topic
     * @throws IllegalStateException if there are too many
     */
    List<Place> unfinished(String group, Set<String> topics, SourceOffsets after) {
        Set<Place> places = new LinkedHashSet<>();
        Consumer<Place> add = place -> {
            if (places.add(place) && places.size() > MAX_UNFINISHED) {
                throw new IllegalStateException("there are more than " + MAX_UNFINISHED);
            }
        };
        deliveries.forEach((delivery, acked) -> {
            Place place = delivery.place();
            if (!acked
                    && delivery.group().equals(group)
                    && topics.contains(baseTopic(group, place.topic()))
                    && place.offset() < after.of(group, place.topic(), place.queue())) {
                add.accept(place);
            }
        });
        for (String topic : retryTopics(group, after)) {
            if (topics.contains(baseTopic(group, topic))) {
                after.of(group, topic)
                        .forEach((queue, offset) -> LongStream.range(
                                        Math.max(offset, source.start(topic, queue)), source.end(topic, queue))
                                .forEach(at -> add.accept(new Place(topic, queue, at))));
            }
        }
        return List.copyOf(places);
    }

    private void read(String broker, SourceOffsets before) {
        Map<String, String> settings = source.settings(broker);
        if (Boolean.parseBoolean(settings.get("popConsumerKVServiceInit"))
                || Boolean.parseBoolean(settings.get("popConsumerKVServiceEnable"))) {
            throw new IllegalStateException("broker " + broker + " keeps its POP state in RocksDB");
        }
        TimerLog.scan(source, broker, timer -> {
            if (timer.topic().startsWith(REVIVE_PREFIX)) {
                read(broker, timer.message(), timer.pending());
            }
        });
        String topic = REVIVE_PREFIX + settings.get("brokerClusterName");
        for (int id = 0; id < Integer.parseInt(settings.getOrDefault("reviveQueueNum", "0")); id++) {
            SourceQueue queue = new SourceQueue(broker, id);
            // This group commits the last offset that it has handled.
            SourceReader.scan(
                    source,
                    topic,
                    queue,
                    before.of(REVIVE_GROUP, topic, queue) + 1,
                    message -> read(broker, message, true));
        }
    }

    private void read(String broker, SourceMessage message, boolean pending) {
        MessageRecord record = message.copy(new SourceQueue(broker, 0));
        JsonNode body = Source.json(record.body(), "read a POP checkpoint");
        String group = field(body, "c", "consumerGroup").asText();
        if (!groups.contains(group)) {
            return;
        }
        seen.add(group);
        if (!pending) {
            return;
        }
        String owner = field(body, "bn", "brokerName").asText("");
        SourceQueue queue = new SourceQueue(
                owner.isEmpty() ? broker : owner, field(body, "q", "queueId").asInt());
        String topic = field(body, "t", "topic").asText();
        long start = field(body, "so", "startOffset").asLong();
        long popTimeMs = field(body, "pt", "popTime").asLong();
        BiConsumer<Long, Boolean> note = (offset, acked) -> deliveries.merge(
                new Delivery(group, new Place(topic, queue, offset), start, popTimeMs), acked, Boolean::logicalOr);
        switch (String.valueOf(record.tag())) {
            case "ck" -> {
                for (int i = 0; i < Math.min(Byte.MAX_VALUE, body.path("n").asInt()); i++) {
                    note.accept(
                            start + body.path("d").path(i).asInt(i),
                            (body.path("bm").asInt() >>> i & 1) != 0);
                }
            }
            case "ack" -> note.accept(field(body, "ao", "ackOffset").asLong(), true);
            case "bAck" -> field(body, "aol", "ackOffsetList").forEach(offset -> note.accept(offset.asLong(), true));
            default -> throw new IllegalStateException("broker " + broker + " has POP records of an unknown kind");
        }
        if (deliveries.size() > MAX_TRACKED) {
            throw new IllegalStateException("more than " + MAX_TRACKED
                    + " deliveries are within their invisible time; try again when it has passed");
        }
    }

    /** Older brokers write the long names. */
    private static JsonNode field(JsonNode body, String name, String longName) {
        return body.has(name) ? body.path(name) : body.path(longName);
    }
}
