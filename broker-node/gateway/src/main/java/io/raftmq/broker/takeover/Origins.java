package io.raftmq.broker.takeover;

import io.raftmq.broker.access.DeniedOrigins;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.ids.MessageIds;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.FindMessagesRequest;
import io.raftmq.client.wire.proto.FindMessagesResponse;
import io.raftmq.client.wire.proto.ListDeadLettersRequest;
import io.raftmq.client.wire.proto.ListDeadLettersResponse;
import io.raftmq.client.wire.proto.ListOffsetsResponse;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Finds the message that a copy in a retry or dead-letter topic was made from. */
final class Origins {
    private static final int MAX_MATCHES = 16;

    private final NodeCalls calls;

    /**
     * @param offset -1 if it is not known
     * @param stored whether the original is still there
     */
    record Origin(GroupId partition, long offset, boolean stored) {}

    Origins(NodeCalls calls) {
        this.calls = calls;
    }

    /**
     * The copy of a dead letter or of a forwarded retry names the topic in which the message failed first, which need not be the one
     * that this group read it from. No topic is touched that the copy's sender could not read.
     *
     * @throws CallFailedException MESSAGE_GONE if it belongs in no topic
     */
    Origin find(ConsumerGroup group, MessageRecord copy) {
        String claimed = DeniedOrigins.claimedBy(copy);
        Set<String> denied = DeniedOrigins.of(copy);
        Set<String> subscribed = group.subscriptions().keySet();
        Set<String> candidates = subscribed.contains(claimed) && !denied.contains(claimed) ? Set.of() : subscribed;
        return candidates.stream()
                .filter(name -> !denied.contains(name) && !group.name().equals(SystemTopic.groupOf(name)))
                .flatMap(name -> calls.image().topic(name).stream())
                .map(topic -> find(topic, copy))
                .filter(Origin::stored)
                .findFirst()
                .or(() -> calls.image()
                        .topic(claimed)
                        .filter(topic -> !denied.contains(claimed))
                        .map(topic -> find(topic, copy)))
                .orElseThrow(() -> new CallFailedException(
                        ErrorCode.MESSAGE_GONE,
                        denied.contains(claimed)
                                ? "its sender may not receive from its topic"
                                : "its topic does not exist"));
    }

    /**
     * Whether a deleted original already has a dead letter. If its offset was taken, by another letter or by a retry, the letter is
     * at the next deleted offset that was free. The offsets before it may have become free since.
     */
    boolean hasLetter(ConsumerGroup group, Origin origin, MessageRecord copy) {
        GroupId partition = origin.partition();
        long deleted = origin.offset() < 0 ? 0 : calls.bounds(partition).getLogStartOffset();
        return LongStream.range(0, Math.min(deleted, MAX_MATCHES))
                .mapToObj(i -> letterAt(group, partition, (origin.offset() + i) % deleted))
                .flatMap(Optional::stream)
                .anyMatch(letter -> isOriginal(partition, origin.offset(), letter, copy));
    }

    private Optional<MessageRecord> letterAt(ConsumerGroup group, GroupId partition, long offset) {
        ListDeadLettersRequest request = ListDeadLettersRequest.newBuilder()
                .setGroup(group.name())
                .setTopicUid(partition.topicUid())
                .setPartition(partition.partition())
                .setFromLetterOf(offset)
                .setMaxLetters(1)
                .setMaxBytes(1)
                .build();
        Response<ListDeadLettersResponse> page;
        try {
            page = calls.call(Request.of(ApiKey.LIST_DEAD_LETTERS, request));
        } catch (RuntimeException e) {
            if (Futures.code(e) != ErrorCode.DAMAGED_DATA) {
                throw e;
            }
            return Optional.empty(); // an unreadable letter cannot stand for this copy
        }
        if (page.header().getLettersList().stream().noneMatch(letter -> letter.getOffset() == offset)) {
            return Optional.empty();
        }
        return Copies.decode(page.header().getBatchesList(), page.payload()).stream()
                .map(StoredRecord::message)
                .findFirst();
    }

    /** A copy that a client made itself, or that was migrated, has no usable offset id, and is looked up by its unique key. */
    private Origin find(Topic topic, MessageRecord copy) {
        OffsetId id = offsetId(topic, copy);
        GroupId named = new GroupId(topic.uid(), id == null ? 0 : id.partition());
        if (id != null) {
            ListOffsetsResponse bounds = calls.bounds(named);
            long newest = id.position(bounds.getEndOffset());
            if (newest >= 0 && newest < bounds.getLogStartOffset()) {
                return new Origin(named, newest, false);
            }
            for (long offset : id.positions(bounds.getLogStartOffset(), bounds.getEndOffset())) {
                Response<FetchResponse> read = calls.fetch(named, "", offset, 1);
                if (Copies.decode(read.header().getBatchesList(), read.payload()).stream()
                        .anyMatch(stored -> stored.offset() == offset && isOriginal(named, stored, copy))) {
                    return new Origin(named, offset, true);
                }
            }
        }
        List<GroupId> all = IntStream.range(0, topic.partitions())
                .mapToObj(number -> new GroupId(topic.uid(), number))
                .toList();
        return search(all, copy, message -> hasSameAttributes(message, copy))
                .or(() -> search(all, copy, message -> true))
                .orElseGet(() -> new Origin(
                        all.stream()
                                .filter(partition -> calls.bounds(partition).getLogStartOffset() > 0)
                                .findFirst()
                                .orElse(named),
                        -1,
                        false));
    }

    private static @Nullable OffsetId offsetId(Topic topic, MessageRecord copy) {
        String text = copy.properties().getOrDefault(MessageFields.ORIGIN_MESSAGE_ID, "");
        OffsetId id = MessageIds.place(Objects.requireNonNullElse(copy.uniqueId(), ""), topic.uid());
        if (id == null) {
            id = OffsetId.parse(text);
        }
        return id != null && !id.held() && id.mayBeOf(topic.uid()) && id.partition() < topic.partitions() ? id : null;
    }

    /** A message object that is changed and sent again keeps its id. A listener can change these too, so they only break ties. */
    private static boolean hasSameAttributes(MessageRecord message, MessageRecord copy) {
        Map<String, String> kept = new HashMap<>(message.properties());
        kept.keySet().retainAll(copy.properties().keySet());
        kept.remove(MessageFields.DELAY);
        return Objects.equals(message.tag(), copy.tag())
                && message.keys().equals(copy.keys())
                && copy.properties().entrySet().containsAll(kept.entrySet());
    }

    private Optional<Origin> search(List<GroupId> partitions, MessageRecord copy, Predicate<MessageRecord> wanted) {
        return partitions.stream()
                .flatMap(partition -> search(partition, copy, wanted).stream())
                .findFirst();
    }

    private Optional<Origin> search(GroupId partition, MessageRecord copy, Predicate<MessageRecord> wanted) {
        if (copy.uniqueId() == null) {
            return Optional.empty();
        }
        FindMessagesRequest.Builder request = FindMessagesRequest.newBuilder()
                .setTopicUid(partition.topicUid())
                .setPartition(partition.partition())
                .setUniqueId(copy.uniqueId())
                .setMaxMessages(MAX_MATCHES);
        while (true) {
            Response<FindMessagesResponse> page = calls.call(Request.of(ApiKey.FIND_MESSAGES, request.build()));
            Optional<Origin> found = Copies.decode(page.header().getBatchesList(), page.payload()).stream()
                    .filter(stored -> isOriginal(partition, stored, copy) && wanted.test(stored.message()))
                    .map(stored -> new Origin(partition, stored.offset(), true))
                    .findFirst();
            if (found.isPresent() || page.header().getDone()) {
                return found;
            }
            request.setFromOffset(page.header().getNextOffset());
        }
    }

    private static boolean isOriginal(GroupId partition, StoredRecord stored, MessageRecord copy) {
        return isOriginal(partition, stored.offset(), stored.message(), copy);
    }

    private static boolean isOriginal(GroupId partition, long offset, MessageRecord message, MessageRecord copy) {
        return Copies.uniqueKey(partition, offset, message).equals(copy.uniqueId())
                && Arrays.equals(message.body(), copy.body());
    }
}
