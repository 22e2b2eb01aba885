package io.raftmq.client.ops.search;

import io.raftmq.client.MessageId;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.ops.MessageOps;
import io.raftmq.client.wire.ids.HandleFields;
import io.raftmq.client.wire.ids.MessageIds;
import io.raftmq.client.wire.ids.OffsetId;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the ids that clients print. Some name a message's place; the others are in the index of unique ids. */
final class PrintedIds {
    private static final int MAX_IDS = 64;
    private static final Pattern NATIVE = Pattern.compile("\\p{XDigit}{1,16}-\\d{1,9}-h?\\d{1,18}");
    private static final Pattern HEX = Pattern.compile("\\p{XDigit}{32,}");

    private PrintedIds() {}

    /**
     * A place that an id names.
     *
     * @param lowBits set if the id has only the low bits of the offset
     * @param indexed whether copies of the message have this id as their unique id
     */
    record Place(MessageId id, @Nullable OffsetId lowBits, boolean indexed) {}

    /** Whether the text has the form of an id of RocketMQ's clients. */
    static boolean isRocketMq(String text) {
        return HEX.matcher(text).matches() || text.matches("BA[\\w-]{" + (HandleFields.CHARS - 2) + "}");
    }

    /** The ids that a pasted text may mean. The result of a batch send has several, with commas between. */
    static List<String> meanings(String typed) {
        String trimmed = MessageOps.trim(typed);
        List<String> parts = List.of(trimmed.split(",", -1));
        if (!parts.stream().allMatch(HEX.asMatchPredicate())) {
            return Stream.of(trimmed, typed).distinct().toList();
        } else if (parts.size() > MAX_IDS) {
            throw new IllegalArgumentException("search for at most " + MAX_IDS + " ids at a time");
        }
        return parts.stream()
                .flatMap(id -> Stream.of(id.toUpperCase(Locale.ROOT), id))
                .distinct()
                .toList();
    }

    /** Null unless the id names a partition of this topic. */
    static @Nullable Place place(String id, TopicDescription topic) {
        Place place = decode(id, topic.name(), topic.uid());
        return place != null
                        && place.id().topicUid() == topic.uid()
                        && place.id().partition() < topic.partitions().size()
                ? place
                : null;
    }

    private static @Nullable Place decode(String id, String topic, long uid) {
        if (NATIVE.matcher(id).matches()) {
            return new Place(MessageId.parse(id), null, false);
        }
        HandleFields handle = HandleFields.decode(id, topic);
        if (handle != null && handle.kind() == HandleFields.TRANSACTION) {
            return new Place(
                    new MessageId(handle.topicUid(), handle.partition(), handle.position(), true), null, false);
        }
        OffsetId generated = MessageIds.place(id, uid);
        if (generated != null) {
            return new Place(new MessageId(uid, generated.partition(), MessageIds.offset(id)), null, true);
        }
        OffsetId bits = OffsetId.isWellFormed(id) ? OffsetId.parse(id) : null;
        if (bits == null || !bits.mayBeOf(uid)) {
            return null;
        }
        return new Place(
                new MessageId(uid, bits.partition(), bits.positionBits(), bits.held()),
                bits.held() ? null : bits,
                false);
    }
}
