package io.raftmq.broker.gateway.remoting.lookup;

import com.google.protobuf.Message;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.StoredMessageWriter;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.proto.ListOffsetsRequest;
import io.raftmq.client.wire.proto.ListOffsetsResponse;
import io.raftmq.client.wire.proto.TraceMessageRequest;
import io.raftmq.client.wire.proto.TraceMessageResponse;
import io.raftmq.client.wire.proto.TracedState;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Resolves an {@link OffsetId} to its topic and its stored message. Results complete on the exchange's event loop. */
public final class MessageLookup {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int DECODE_ON_LOOP_BYTES = 512 << 10;

    /** Covers the last million topics that were created. */
    private static final int MAX_UIDS = 64;

    private final Exchange exchange;
    private final boolean asNode;

    private MessageLookup(Exchange exchange, boolean asNode) {
        this.exchange = exchange;
        this.asNode = asNode;
    }

    /** Reads with the client's permissions: it must be allowed to receive from the topic. */
    public static MessageLookup of(Exchange exchange) {
        return new MessageLookup(exchange, false);
    }

    /** Reads with all permissions. The handler checks what the client may learn. */
    public static MessageLookup asNode(Exchange exchange) {
        return new MessageLookup(exchange, true);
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
            result = result.thenCompose(earlier -> earlier.isPresent()
                    ? CompletableFuture.completedFuture(earlier)
                    : read(topic, id)
                            .thenApply(found -> found.filter(message ->
                                    uniqueKey.isEmpty() || message.uniqueKey().equals(uniqueKey))));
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
        return bounds(topics.get(0), id).thenCompose(bounds -> {
            long newest = id.position(bounds.header().getEndOffset());
            return id.position(newest) >= bounds.header().getLogStartOffset()
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : read(topics.get(0), id);
        });
    }

    private static Optional<Topic> named(MetadataImage image, OffsetId id, String name) {
        return image.topic(TopicNames.toNative(name))
                .filter(topic -> id.mayBeOf(topic.uid()) && id.partition() < topic.partitions());
    }

    private CompletableFuture<Optional<FoundMessage>> read(Topic topic, OffsetId id) {
        return trace(topic, id, id.positionBits())
                .thenCompose(response -> !id.held() && response.header().getState() == TracedState.TRACED_NOT_RETAINED
                        ? traceNewest(topic, id)
                        : CompletableFuture.completedFuture(response))
                .thenCompose(response -> StoredRecord.uncompressedBytes(response.payload()) <= DECODE_ON_LOOP_BYTES
                        ? CompletableFuture.completedFuture(decode(topic, id, response))
                        : exchange.offLoop(() -> decode(topic, id, response)));
    }

    /** The id has only the low bits of the offset, and the partition may have grown beyond them. */
    private CompletableFuture<Response<TraceMessageResponse>> traceNewest(Topic topic, OffsetId id) {
        return bounds(topic, id)
                .thenCompose(bounds -> trace(
                        topic,
                        id,
                        Math.max(id.positionBits(), id.position(bounds.header().getEndOffset()))));
    }

    private CompletableFuture<Response<ListOffsetsResponse>> bounds(Topic topic, OffsetId id) {
        ListOffsetsRequest request = ListOffsetsRequest.newBuilder()
                .setTopicUid(topic.uid())
                .setPartition(id.partition())
                .setLatest(true)
                .build();
        return call(Request.of(ApiKey.LIST_OFFSETS, request));
    }

    private CompletableFuture<Response<TraceMessageResponse>> trace(Topic topic, OffsetId id, long position) {
        TraceMessageRequest.Builder request = TraceMessageRequest.newBuilder()
                .setTopicUid(topic.uid())
                .setPartition(id.partition())
                .setMessageOnly(true)
                .setMaxGroups(1);
        return call(Request.of(
                ApiKey.TRACE_MESSAGE, (id.held() ? request.setHeldId(position) : request.setOffset(position)).build()));
    }

    private <T extends Message> CompletableFuture<Response<T>> call(Request<T> request) {
        Request<T> bounded = request.withTimeout(TIMEOUT);
        return asNode ? exchange.callAsNode(bounded) : exchange.call(bounded);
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
