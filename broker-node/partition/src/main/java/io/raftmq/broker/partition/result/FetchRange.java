package io.raftmq.broker.partition.result;

import io.raftmq.broker.partition.model.QueueEntry;
import java.util.List;

/**
 * The next messages for a consumer that reads by offset. Those just before and after were acknowledged under leases.
 *
 * @param end exclusive; Long.MAX_VALUE if all later messages are unfinished too
 */
public record FetchRange(long first, long end) {

    /** The batches without the messages from {@link #end} on. */
    public List<QueueEntry> clip(List<QueueEntry> batches) {
        return end == Long.MAX_VALUE
                ? batches
                : batches.stream()
                        .filter(batch -> batch.baseOffset() < end)
                        .map(batch -> batch.firstOnly((int) Math.min(batch.count(), end - batch.baseOffset())))
                        .toList();
    }
}
