package io.raftmq.broker.request.common;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Payload;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.result.Portion;
import io.raftmq.client.wire.proto.BatchRef;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Names batches on the wire; one that is named more than once is sent once. */
public final class BatchRefs {
    private record Place(long raftIndex, int position) {
        static Place of(QueueEntry batch) {
            return new Place(batch.raftIndex(), batch.position());
        }
    }

    private BatchRefs() {}

    /** {@link Call#reserve} for these batches. */
    public static boolean reserve(Call call, List<QueueEntry> batches) {
        boolean shared = QueueEntry.mayShareBatches(batches);
        Set<Place> seen = new HashSet<>();
        long bytes = 0;
        for (QueueEntry batch : batches) {
            bytes += !shared || seen.add(Place.of(batch)) ? batch.length() : 0;
        }
        return bytes == 0 || call.reserve(bytes);
    }

    public static List<BatchRef> of(List<QueueEntry> batches) {
        boolean shared = QueueEntry.mayShareBatches(batches);
        Map<Place, Integer> seen = new HashMap<>();
        List<BatchRef> refs = new ArrayList<>(batches.size());
        for (QueueEntry batch : batches) {
            @Nullable Integer earlier = shared ? seen.putIfAbsent(Place.of(batch), refs.size() + 1) : null;
            refs.add(BatchRef.newBuilder()
                    .setBaseOffset(batch.baseOffset())
                    .setLength(earlier == null ? batch.length() : 0)
                    .setStoreTimeMs(batch.storeTimeMs())
                    .setCount(batch.count())
                    .setFirstSlot(batch.firstSlot())
                    .setSameAs(earlier == null ? 0 : earlier)
                    .build());
        }
        return refs;
    }

    /** @param payload has a part for each portion: its batch, or, if it is shorter than that, an excerpt of just its messages */
    public static List<BatchRef> of(List<Portion> portions, Payload payload) {
        List<BatchRef> refs = new ArrayList<>();
        for (int i = 0; i < portions.size(); i++) {
            Portion portion = portions.get(i);
            int length = Math.toIntExact(payload.lengthOf(i));
            BitSet excerpt = length < portion.batch().length() ? portion.slots() : null;
            int first = refs.size();
            for (Portion.Stretch stretch : portion.stretches()) {
                int slot = stretch.firstSlot();
                refs.add(BatchRef.newBuilder()
                        .setBaseOffset(stretch.firstOffset())
                        .setLength(refs.size() == first ? length : 0)
                        .setStoreTimeMs(stretch.storeTimeMs())
                        .setCount(stretch.count())
                        .setFirstSlot(
                                excerpt == null ? slot : excerpt.get(0, slot).cardinality())
                        .setSameAs(refs.size() == first ? 0 : first + 1)
                        .build());
            }
        }
        return refs;
    }
}
