package io.raftmq.broker.replica.tier;

import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.objectstore.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The store and the settings that all cleanup on a node uses. */
record CleanupStore(ObjectStore objects, TierCounters counters, long roundMs, DeletionDelay delay) {
    /** Limits the work for one partition or deleted topic before the others have their turn. */
    static final int STEP = 200;

    private static final int ROUNDS_BETWEEN_LISTINGS = 20;

    /** The keys of chunks and their temporary files. Whatever else is in the store is left alone. */
    List<String> chunkKeys(String prefix) throws IOException {
        return objects.list(prefix).keySet().stream()
                .filter(key -> TierStore.firstIndexOf(key) >= 0)
                .toList();
    }

    void delete(String key) throws IOException {
        objects.delete(key);
        counters.deletedObjects.increment();
    }

    Backoff listings() {
        return new Backoff(
                roundMs,
                Math.min(TimeUnit.DAYS.toMillis(1), Math.max(delay.millis(), ROUNDS_BETWEEN_LISTINGS * roundMs)));
    }
}
