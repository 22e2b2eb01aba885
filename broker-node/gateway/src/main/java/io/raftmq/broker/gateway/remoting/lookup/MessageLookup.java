package io.raftmq.broker.gateway.remoting.lookup;

import com.google.protobuf.Message;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.codec.StoredMessageWriter;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.proto.ListOffsetsRequest;
import io.raftmq.client.wire.proto.ListOffsetsResponse;
import io.raftmq.client.wire.proto.TraceMessageRequest;
import io.raftmq.client.wire.proto.TraceMessageResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Resolves an {@link OffsetId} to its topic and its stored message. Results complete on the exchange's event loop. */
public final class MessageLookup {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int DECODE_ON_LOOP_BYTES = 512 << 10;

    /** Covers the last million topics that were created. */
    private static final int MAX_UIDS = 64;

    private final Exchange exchange;
    private final Predicate<Topic> asNode;

    private MessageLookup(Exchange exchange, Predicate<Topic> asNode) {
        this.exchange = exchange;
        this.asNode = asNode;
    }

    /** Reads with the client's permissions: it must be allowed to receive from the topic. */
    public static MessageLookup of(Exchange exchange) {
        return new MessageLookup(exchange, topic -> false);
    }

    /** As {@link #of}, and finds all of the group's retries. The client must not be shown the message. */
    public static MessageLookup forSendBack(Exchange exchange, String group) {
        return new MessageLookup(
                exchange, topic -> exchange.withheldRetries(group, topic.name()).isPresent());
    }

    /** Reads with all permissions. The handler checks what the client may learn. */
    public static MessageLookup asNode(Exchange exchange) {
        return new MessageLookup(exchange, topic -> true);
    }

    /**
     * The topics that an id may belong to, newest first; almost always one or none.
     *
     * @param topicHint as the client names it, or empty. It only chooses among several, since clients also send the original topic
     *     of a retried message, or a name without its namespace
     */
    public static List<Topic> topics(MetadataImage image, OffsetId id, String topicHint) {
        Optional<Topic> named = named(image, id, topicHint);
        if (named.isPresent()) {
            return List.of(named.get());
        }
        List<Topic> topics = new ArrayList<>(1);
        long uid = id.topicUid(image.nextTopicUid());
        for (int i = 0; i < MAX_UIDS && uid > 0; i++, uid = id.topicUid(uid)) {
            image.topic(uid)
                    .filter(topic -> id.partition() < topic.partitions())
                    .ifPresent(topics::add);
        }
        return topics;
    }

    /**
     * The message, unless it was never stored, is past retention, or was cancelled or rolled back.
     *
     * @param uniqueKey the message's id if the request has one, else empty
     */
    public CompletableFuture<Optional<FoundMessage>> find(OffsetId id, String topicHint, String uniqueKey) {
        CompletableFuture<Optional<FoundMessage>> result = CompletableFuture.completedFuture(Optional.empty());
        if (id.held() && id.positionBits() == 0) {
            return result;
        }
        for (Topic topic : topics(exchange.image(), id, topicHint)) {
            result = orElse(result, () -> find(topic, id, uniqueKey));
        }
        return result;
    }

    /**
     * For a request without a unique key to verify: the message, if it is the only retained one with that id in these topics.
     *
     * @param names as the client names them
     */
    public CompletableFuture<Optional<FoundMessage>> findUnambiguous(OffsetId id, List<String> names) {
        List<Topic> topics = names.stream()
                .distinct()
                .flatMap(name -> named(exchange.image(), id, name).stream())
                .toList();
        if (topics.size() != 1 || id.held()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return find(topics.get(0), id, "");
    }

    private static Optional<Topic> named(MetadataImage image, OffsetId id, String name) {
        return image.topic(TopicNames.toNative(name))
                .filter(topic -> id.mayBeOf(topic.uid()) && id.partition() < topic.partitions());
    }

    private CompletableFuture<Optional<FoundMessage>> find(Topic topic, OffsetId id, String uniqueKey) {
        if (id.held()) {
            return read(topic, id, id.positionBits(), uniqueKey);
        }
        // A guess that the key confirms saves a request. A wrong guess must not cost a read of the archive.
        CompletableFuture<Optional<FoundMessage>> guess = uniqueKey.isEmpty() || topic.wasTiered()
                ? CompletableFuture.completedFuture(Optional.empty())
                : read(topic, id, id.positionBits(), uniqueKey);
        return orElse(
                guess,
                () -> bounds(topic, id).thenCompose(bounds -> {
                    CompletableFuture<Optional<FoundMessage>> result =
                            CompletableFuture.completedFuture(Optional.empty());
                    for (long offset : candidates(id, bounds.header(), !uniqueKey.isEmpty())) {
                        result = orElse(result, () -> read(topic, id, offset, uniqueKey));
                    }
                    return result;
                }));
    }

    /**
     * The offsets to read, newest first. The id has only their low bits, and the partition may have grown beyond these.
     *
     * @param verified whether a unique key will tell the right message; if not, an ambiguous id is refused
     */
    static List<Long> candidates(OffsetId id, ListOffsetsResponse bounds, boolean verified) {
        List<Long> retained = id.positions(bounds.getLogStartOffset(), bounds.getEndOffset());
        if (retained.size() > 1 && !verified) {
            throw new RefusedException(
                    ResponseCode.SYSTEM_ERROR,
                    "this offset id is ambiguous: it fits offsets " + retained + " of queue " + id.partition()
                            + "; look the message up by its unique key or queue offset");
        }
        // A group may still keep a message that is past retention.
        return retained.isEmpty() ? List.of(Math.max(id.positionBits(), id.position(bounds.getEndOffset()))) : retained;
    }

    private static CompletableFuture<Optional<FoundMessage>> orElse(
            CompletableFuture<Optional<FoundMessage>> first, Supplier<CompletableFuture<Optional<FoundMessage>>> next) {
        return first.thenCompose(found -> found.isPresent() ? first : next.get());
    }

    private CompletableFuture<Optional<FoundMessage>> read(Topic topic, OffsetId id, long position, String uniqueKey) {
        return trace(topic, id, position)
                .thenCompose(response -> StoredRecord.uncompressedBytes(response.payload()) <= DECODE_ON_LOOP_BYTES
                        ? CompletableFuture.completedFuture(decode(topic, id, response))
                        : exchange.offLoop(() -> decode(topic, id, response)))
                .thenApply(found -> found.filter(
                        message -> uniqueKey.isEmpty() || message.uniqueKey().equals(uniqueKey)));
    }

    private CompletableFuture<Response<ListOffsetsResponse>> bounds(Topic topic, OffsetId id) {
        ListOffsetsRequest request = ListOffsetsRequest.newBuilder()
                .setTopicUid(topic.uid())
                .setPartition(id.partition())
                .setLatest(true)
                .build();
        return call(topic, Request.of(ApiKey.LIST_OFFSETS, request));
    }

    private CompletableFuture<Response<TraceMessageResponse>> trace(Topic topic, OffsetId id, long position) {
        TraceMessageRequest.Builder request = TraceMessageRequest.newBuilder()
                .setTopicUid(topic.uid())
                .setPartition(id.partition())
                .setMessageOnly(true)
                .setMaxGroups(1);
        return call(
                topic,
                Request.of(
                        ApiKey.TRACE_MESSAGE,
                        (id.held() ? request.setHeldId(position) : request.setOffset(position)).build()));
    }

    private <T extends Message> CompletableFuture<Response<T>> call(Topic topic, Request<T> request) {
        Request<T> bounded = request.withTimeout(TIMEOUT);
        return asNode.test(topic) ? exchange.callAsNode(bounded) : exchange.call(bounded);
    }

    private static Optional<FoundMessage> decode(Topic topic, OffsetId id, Response<TraceMessageResponse> response) {
        long offset = response.header().getOffset();
        var place = new StoredMessageWriter.Place(
                TopicNames.toClient(topic.name()),
                topic.uid(),
                id.partition(),
                offset < 0 ? id.positionBits() : offset,
                offset < 0);
        List<FoundMessage> found = new ArrayList<>(1);
        StoredRecord.decode(
                response.header().getBatchesList(),
                response.payload(),
                record -> found.add(new FoundMessage(topic, place, record.storeTimeMs(), record.message())));
        return found.stream().findFirst();
    }
}
