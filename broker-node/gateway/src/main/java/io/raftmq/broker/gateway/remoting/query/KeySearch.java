package io.raftmq.broker.gateway.remoting.query;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.StoredMessageWriter;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.MessageKeys;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.FindMessagesRequest;
import io.raftmq.client.wire.proto.FindMessagesResponse;
import io.raftmq.meta.model.Topic;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One search of a topic's partitions for a key or a unique key. It keeps the newest matches, within a count and a size. */
final class KeySearch {
    /** Half of the largest frame that clients accept. */
    private static final int MAX_BYTES = 8 << 20;

    private final Exchange exchange;
    private final Topic topic;
    private final FindMessagesRequest query;
    private final StoredMessageWriter writer;
    private final ArchiveWait archive;

    /** Guarded by this, like the next four: pages are decoded on worker threads. */
    private final TreeMap<Position, byte[]> matches = new TreeMap<>(Position.ORDER);

    private long bytes;
    private long reserved;
    private @Nullable Position newestDropped;

    /** The partitions of which a match was dropped. */
    private final BitSet cut = new BitSet();

    /** Owned by the event loop. */
    private boolean ended;

    private volatile @Nullable CallFailedException damage;

    private record Position(long storeTimeMs, int partition, long offset) {
        static final Comparator<Position> ORDER = Comparator.comparingLong(Position::storeTimeMs)
                .thenComparingInt(Position::partition)
                .thenComparingLong(Position::offset);
    }

    /** @param query without a partition */
    KeySearch(
            Exchange exchange,
            Topic topic,
            FindMessagesRequest query,
            StoredMessageWriter writer,
            ArchiveWait archive) {
        this.exchange = exchange;
        this.topic = topic;
        this.query = query;
        this.writer = writer;
        this.archive = archive;
    }

    /** The encoded messages, oldest first. The protocol has no partial result, so a damaged object fails it only if nothing else matches. */
    CompletableFuture<List<byte[]>> run() {
        return FanOut.partitions(
                        topic.partitions(),
                        exchange.connection().loop(),
                        partition ->
                                page(query.toBuilder().setPartition(partition).build()))
                .whenComplete((searched, thrown) -> ended = true)
                .thenApply(searched -> results());
    }

    private CompletableFuture<Boolean> page(FindMessagesRequest request) {
        return archive.read(() -> exchange.call(Request.of(ApiKey.FIND_MESSAGES, request)))
                .handle((response, thrown) -> thrown != null
                        ? pageBeforeDamage(request, thrown)
                        : collect(request.getPartition(), response)
                                .thenCompose(wantsMore -> pageIf(
                                        wantsMore && !response.header().getDone(), next(request, response.header()))))
                .thenCompose(rest -> rest);
    }

    private CompletableFuture<Boolean> pageIf(boolean more, FindMessagesRequest request) {
        return more && !ended && exchange.connection().isOpen()
                ? page(request)
                : CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<Boolean> pageBeforeDamage(FindMessagesRequest request, Throwable thrown) {
        if (!(Futures.cause(thrown) instanceof CallFailedException failed)
                || failed.failure().getDamageEnd() == 0) {
            throw Futures.rethrow(thrown);
        }
        damage = failed;
        long start = failed.failure().getDamageStart();
        return pageIf(start > 0, request.toBuilder().setBeforeOffset(start).build());
    }

    /** A leader of 0.2.0 pages forwards, so its oldest matches are found. */
    private static FindMessagesRequest next(FindMessagesRequest request, FindMessagesResponse page) {
        return page.getNewestFirst()
                ? request.toBuilder().setBeforeOffset(page.getNextOffset()).build()
                : request.toBuilder().setFromOffset(page.getNextOffset()).build();
    }

    /** Whether further pages of the partition could still be among the results. */
    private CompletableFuture<Boolean> collect(int partition, Response<FindMessagesResponse> response) {
        if (response.header().getBatchesCount() == 0) {
            return CompletableFuture.completedFuture(true);
        }
        return exchange.offLoop(() -> {
                    StoredRecord.decode(response.header().getBatchesList(), response.payload(), record -> {
                        if (matches(record.message())) {
                            offer(partition, record);
                        }
                        return true;
                    });
                    return wantsMore(partition);
                })
                .thenApply(wantsMore -> {
                    keepMatches(response.reservedBytes());
                    return wantsMore;
                });
    }

    /** Of a page's memory only that of the new matches stays reserved, with room for their copy in the response. */
    private synchronized void keepMatches(long pageBytes) {
        long kept = Math.max(0, Math.min(pageBytes, 2 * bytes - reserved));
        reserved += kept;
        exchange.memory().release(pageBytes - kept);
    }

    /** The index holds only hashes. */
    private boolean matches(MessageRecord message) {
        return query.hasKey()
                ? MessageKeys.of(message).contains(query.getKey())
                : query.getUniqueId().equals(message.uniqueId());
    }

    private synchronized boolean wantsMore(int partition) {
        return !cut.get(partition);
    }

    private synchronized void offer(int partition, StoredRecord record) {
        Position position = new Position(record.storeTimeMs(), partition, record.offset());
        if (newestDropped != null && Position.ORDER.compare(position, newestDropped) <= 0) {
            cut.set(partition);
            return;
        }
        var place = new StoredMessageWriter.Place(
                TopicNames.toClient(topic.name()), topic.uid(), partition, record.offset(), false);
        byte[] encoded = writer.write(place, record.storeTimeMs(), record.message());
        bytes += matches.put(position, encoded) == null ? encoded.length : 0;
        while (matches.size() > query.getMaxMessages() || (bytes > MAX_BYTES && matches.size() > 1)) {
            Map.Entry<Position, byte[]> oldest = matches.pollFirstEntry();
            newestDropped = oldest.getKey();
            cut.set(oldest.getKey().partition());
            bytes -= oldest.getValue().length;
        }
    }

    private synchronized List<byte[]> results() {
        if (matches.isEmpty() && damage != null) {
            throw damage;
        }
        return List.copyOf(matches.values());
    }
}
