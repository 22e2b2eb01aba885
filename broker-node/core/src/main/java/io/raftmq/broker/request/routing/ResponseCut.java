package io.raftmq.broker.request.routing;

import com.google.protobuf.Message;
import io.raftmq.broker.api.Response;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.proto.BatchRef;
import io.raftmq.client.wire.proto.CheckTransactionsResponse;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.FindMessagesResponse;
import io.raftmq.client.wire.proto.Lease;
import io.raftmq.client.wire.proto.ListDeadLettersResponse;
import io.raftmq.client.wire.proto.ReceiveResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A response that ends before its batches exceed a size once decompressed, and says where to continue. The first batch always stays.
 *
 * @param decodedBytes the memory that its messages take when decoded
 * @param surplus the leases that were cut off
 */
record ResponseCut<T extends Message>(T header, ByteBuffer payload, long decodedBytes, List<Lease> surplus) {
    static final int MAX_BYTES = 4 << 20;
    private static final int MESSAGE_OVERHEAD = 64;

    @SuppressWarnings("unchecked") // a header is rebuilt by its own builder
    static <T extends Message> ResponseCut<T> of(Response<T> response) {
        ByteBuffer payload = response.payload();
        // Checks count when they are taken, so none is dropped. Front ends decode them batch by batch.
        boolean checks = response.header() instanceof CheckTransactionsResponse;
        long uncompressed = 0;
        long decoded = 0;
        int batches = 0;
        for (int at = payload.position(); at < payload.limit(); batches++) {
            BatchHeader batch;
            try {
                batch = BatchHeader.read(payload, at);
            } catch (MalformedException e) {
                break; // Decoding stops here too, and reports it.
            }
            uncompressed += batch.uncompressedSize();
            if (batches > 0 && uncompressed > MAX_BYTES && !checks) {
                List<Lease> surplus = new ArrayList<>();
                T header = (T) first(batches, response.header(), surplus);
                return new ResponseCut<>(header, payload.duplicate().limit(at), decoded, surplus);
            }
            long size = batch.uncompressedSize() + (long) MESSAGE_OVERHEAD * batch.count();
            decoded = checks ? Math.max(size, Math.max(decoded, Math.min(MAX_BYTES, decoded + size))) : decoded + size;
            at += batch.totalBytes();
        }
        return new ResponseCut<>(response.header(), payload, decoded, List.of());
    }

    private static Message first(int batches, Message header, List<Lease> surplus) {
        if (header instanceof ReceiveResponse received) {
            return firstLeased(batches, received, surplus);
        }
        if (header instanceof FetchResponse fetched) {
            List<BatchRef> kept = refs(batches, fetched.getBatchesList());
            FetchResponse.Builder cut = fetched.toBuilder().clearBatches().addAllBatches(kept);
            if (fetched.getDeadLettersCount() == 0) {
                return cut.setNextOffset(fetched.getBatches(kept.size()).getBaseOffset())
                        .build();
            }
            return cut.clearDeadLetters()
                    .addAllDeadLetters(fetched.getDeadLettersList().subList(0, kept.size()))
                    .setNextOffset(fetched.getDeadLetters(kept.size()).getNumber())
                    .build();
        }
        if (header instanceof FindMessagesResponse found) {
            List<BatchRef> kept = refs(batches, found.getBatchesList());
            // A search for the newest continues below this offset.
            BatchRef boundary = found.getBatches(found.getNewestFirst() ? kept.size() - 1 : kept.size());
            return found.toBuilder()
                    .clearBatches()
                    .addAllBatches(kept)
                    .setNextOffset(boundary.getBaseOffset())
                    .setDone(false)
                    .build();
        }
        ListDeadLettersResponse listed = (ListDeadLettersResponse) header;
        List<BatchRef> kept = refs(batches, listed.getBatchesList());
        return listed.toBuilder()
                .clearBatches()
                .addAllBatches(kept)
                .clearLetters()
                .addAllLetters(listed.getLettersList().subList(0, kept.size()))
                .setMore(true)
                .build();
    }

    /** The references before the one that introduces a further batch. */
    private static List<BatchRef> refs(int batches, List<BatchRef> all) {
        int end = 0;
        for (int seen = 0; seen < batches || all.get(end).getSameAs() > 0; end++) {
            seen += all.get(end).getSameAs() == 0 ? 1 : 0;
        }
        return all.subList(0, end);
    }

    /** It cuts by offset, so message groups keep their order. */
    private static ReceiveResponse firstLeased(int batches, ReceiveResponse all, List<Lease> surplus) {
        List<BatchRef> refs = refs(batches, all.getBatchesList());
        long end = all.getBatches(refs.size()).getBaseOffset();
        ReceiveResponse.Builder kept = all.toBuilder().clearLeases().clearBatches();
        refs.forEach(ref -> kept.addBatches(
                ref.getBaseOffset() < end ? ref : ref.toBuilder().setCount(0).build()));
        for (Lease lease : all.getLeasesList()) {
            int count = (int) Math.max(0, Math.min(lease.getCount(), end - lease.getFirstOffset()));
            if (count > 0) {
                kept.addLeases(lease.toBuilder().setCount(count));
            }
            if (count < lease.getCount()) {
                surplus.add(lease.toBuilder()
                        .setFirstOffset(lease.getFirstOffset() + count)
                        .setCount(lease.getCount() - count)
                        .build());
            }
        }
        return kept.build();
    }
}
