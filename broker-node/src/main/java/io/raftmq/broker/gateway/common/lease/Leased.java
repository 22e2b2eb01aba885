package io.raftmq.broker.gateway.common.lease;

import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.proto.BatchRef;
import io.raftmq.client.wire.proto.Lease;
import io.raftmq.client.wire.proto.ReceiveResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * The messages that a receive leased in one partition, still encoded.
 *
 * @param topic the name of the topic that holds them, which differs from the requested one for dead letters
 * @param decodedBytes their batches' size once decompressed
 */
public record Leased(Source source, String topic, ReceiveResponse header, ByteBuffer payload, long decodedBytes) {
    private static final int INLINE_BYTES = 256 << 10;

    /**
     * Keeps the first batch, and further ones up to a decompressed size. It cuts by offset, so message groups keep their order.
     *
     * @param surplus gets the leases that were cut off
     */
    static Leased of(
            Source source, String topic, Response<ReceiveResponse> response, long maxBytes, Consumer<Lease> surplus) {
        ReceiveResponse all = response.header();
        ByteBuffer payload = response.payload();
        long bytes = StoredRecord.uncompressedBytes(payload);
        if (bytes <= maxBytes) {
            return new Leased(source, topic, all, payload, bytes);
        }
        NavigableMap<Long, Integer> sizes = new TreeMap<>();
        int at = payload.position();
        for (BatchRef ref : all.getBatchesList()) {
            if (ref.getSameAs() == 0) {
                sizes.put(ref.getBaseOffset(), BatchHeader.read(payload, at).uncompressedSize());
                at += ref.getLength();
            }
        }
        long first = all.getLeasesList().stream()
                .mapToLong(Lease::getFirstOffset)
                .min()
                .orElse(0);
        long end = Long.MAX_VALUE;
        while (bytes > maxBytes && sizes.size() > 1 && sizes.lastKey() > first) {
            end = sizes.lastKey();
            bytes -= sizes.pollLastEntry().getValue();
        }
        return new Leased(source, topic, below(end, all, surplus), payload, bytes);
    }

    private static ReceiveResponse below(long end, ReceiveResponse all, Consumer<Lease> surplus) {
        ReceiveResponse.Builder kept = all.toBuilder().clearLeases();
        for (int i = 0; i < all.getBatchesCount(); i++) {
            if (all.getBatches(i).getBaseOffset() >= end) {
                kept.setBatches(i, all.getBatches(i).toBuilder().setCount(0));
            }
        }
        for (Lease lease : all.getLeasesList()) {
            int count = (int) Math.max(0, Math.min(lease.getCount(), end - lease.getFirstOffset()));
            if (count > 0) {
                kept.addLeases(lease.toBuilder().setCount(count));
            }
            if (count < lease.getCount()) {
                surplus.accept(lease.toBuilder()
                        .setFirstOffset(lease.getFirstOffset() + count)
                        .setCount(lease.getCount() - count)
                        .build());
            }
        }
        return kept.build();
    }

    /** Whether it may be decoded on an event loop. */
    public boolean isSmall() {
        return decodedBytes <= INLINE_BYTES;
    }

    public List<Lease> leases() {
        return header.getLeasesList();
    }

    /** Decodes each message, and passes it on with the index of its lease. From any thread. */
    public void decode(ObjIntConsumer<StoredRecord> sink) {
        NavigableMap<Long, Integer> byFirstOffset = new TreeMap<>();
        for (int i = 0; i < header.getLeasesCount(); i++) {
            byFirstOffset.put(header.getLeases(i).getFirstOffset(), i);
        }
        StoredRecord.decode(header.getBatchesList(), payload, stored -> {
            Map.Entry<Long, Integer> lease = byFirstOffset.floorEntry(stored.offset());
            if (lease != null
                    && stored.offset() - lease.getKey()
                            < header.getLeases(lease.getValue()).getCount()) {
                sink.accept(stored, lease.getValue());
            }
            return true;
        });
    }
}
