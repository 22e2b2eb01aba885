package io.raftmq.broker.gateway.common.lease;

import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.Lease;
import io.raftmq.client.wire.proto.ReceiveResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;

/**
 * The messages that a receive leased in one partition, still encoded.
 *
 * @param topic the name of the topic that holds them, which differs from the requested one for dead letters
 * @param decodedBytes their batches' size once decompressed
 */
public record Leased(Source source, String topic, ReceiveResponse header, ByteBuffer payload, long decodedBytes) {
    private static final int INLINE_BYTES = 256 << 10;

    /** Whether it may be decoded on an event loop. */
    public boolean isSmall() {
        return decodedBytes <= INLINE_BYTES;
    }

    public List<Lease> leases() {
        return header.getLeasesList();
    }

    /** The messages whose prefetch leases have expired repeatedly, as runs of one. */
    List<AckRun> suspects() {
        return header.getSuspectsList().stream()
                .flatMap(offset -> leases().stream()
                        .filter(lease ->
                                offset >= lease.getFirstOffset() && offset < lease.getFirstOffset() + lease.getCount())
                        .map(lease -> LeaseCalls.runOf(offset, lease.getLeaseId())))
                .toList();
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
