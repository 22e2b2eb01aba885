package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.meta.model.TopicConfig;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a moved group its unfinished POP messages. A shared group gets their copies redelivered. A classic group cannot receive
 * single messages, so it gets them through its retry topic. The constructor changes nothing.
 */
final class PopHandover {
    private static final String RETRY_TOPIC = "RETRY_TOPIC";

    private final Source source;
    private final Target target;
    private final String group;
    /** For a classic group, by {@link #identity}. */
    private final Map<String, PopState.Place> retries = new LinkedHashMap<>();

    private final Set<Copy> copies = new LinkedHashSet<>();

    private record Copy(TopicPartition partition, long offset) {}

    PopHandover(Source source, Target target, String group, boolean classic, List<PopState.Place> places) {
        this.source = source;
        this.target = target;
        this.group = group;
        for (PopState.Place place : places) {
            MessageRecord message = read(place);
            if (message != null && classic) {
                retries.put(identity(message), place);
            } else if (message != null) {
                copies.add(findCopy(place, message));
            }
        }
    }

    int size() {
        return retries.size() + copies.size();
    }

    /** The group has its offsets by now. A second run adds nothing that the group is still to receive. */
    void run() {
        copies.forEach(copy -> target.admin().redeliver(group, copy.partition(), copy.offset()));
        if (retries.isEmpty()) {
            return;
        }
        String topic = SystemTopic.RETRY.of(group);
        TargetPartition partition = target.firstPartition(
                topic, TopicSettings.defaults().withMaxMessageBytes(TopicConfig.LARGEST_MAX_MESSAGE_BYTES));
        target.registerGroup(group, List.of(topic));
        FetchOffsetResponse stored = partition.offsetOf(group);
        if (stored.getOffset() < 0) {
            partition.setOffset(group, stored.getLogStartOffset());
        }
        Map<String, PopState.Place> missing = new LinkedHashMap<>(retries);
        partition.scan(
                Math.max(stored.getOffset(), stored.getLogStartOffset()),
                stored.getEndOffset(),
                false,
                (offset, message) -> {
                    missing.remove(identity(message));
                    return true;
                });
        Room room = new Room(target);
        for (PopState.Place place : missing.values()) {
            MessageRecord message = read(place);
            if (message != null) {
                room.take(partition, RecordBatchBuilder.sizeOf(message), 1);
                partition.send(message);
            }
        }
    }

    /** With the property from which a classic client restores its topic. Null after retention, when RocketMQ drops it too. */
    private @Nullable MessageRecord read(PopState.Place place) {
        SourceMessage message = source.message(place.topic(), place.queue(), place.offset());
        if (message == null) {
            if (place.offset() >= source.start(place.topic(), place.queue())) {
                throw new MigrationException("RocketMQ did not deliver its unfinished message at offset "
                        + place.offset() + " of " + place.topic() + " " + place.queue());
            }
            return null;
        }
        MessageRecord copy = message.copy(place.queue());
        copy.properties().put(RETRY_TOPIC, PopState.baseTopic(group, place.topic()));
        return copy;
    }

    /** What a message and its retries have in common. Applications can reuse an id. */
    private static String identity(MessageRecord message) {
        return message.properties().get(RETRY_TOPIC) + " " + message.uniqueId() + " " + message.tag() + " "
                + Digest.of(MessageRecord.ofBody(message.bornMs(), message.body()));
    }

    /** A retry does not name its original's offset, so that is found by its id. */
    private Copy findCopy(PopState.Place place, MessageRecord message) {
        String topic = PopState.baseTopic(group, place.topic());
        String id = Objects.requireNonNull(message.uniqueId());
        try (Stream<MessageView> found = target.admin().find(MessageQuery.byUniqueId(TopicNames.toNative(topic), id))) {
            return found.filter(copy -> copy.bornTime().toEpochMilli() == message.bornMs()
                            && Objects.equals(copy.tag(), message.tag())
                            && Arrays.equals(copy.body(), message.body()))
                    .filter(copy -> !topic.equals(place.topic())
                            || SourceMessage.origin(message)
                                    .equals(copy.properties().get(SourceMessage.ORIGIN)))
                    .map(copy -> new Copy(copy.topicPartition(), copy.offset()))
                    .findFirst()
                    .orElseThrow(() -> new MigrationException(
                            "its unfinished message " + id + " is older than the copies of topic " + topic
                                    + "; let it finish that message at the source first"));
        }
    }
}
