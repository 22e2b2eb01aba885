package io.raftmq.broker.replica.tier;

import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/** Deletes the objects of a deleted topic, whatever their origin: its uid is never used again. Blocks; used by one thread. */
final class TopicPurge {
    /** An upload that was in flight at the deletion may arrive this much later. */
    static final long QUIET_MS = TimeUnit.HOURS.toMillis(1);

    enum Progress {
        MORE,
        WAITING,
        FINISHED
    }

    private final long uid;
    private final int partitions;
    private final CleanupStore store;
    private final Backoff listings;

    private Iterator<String> keys = Collections.emptyIterator();
    private int nextPartition;
    private long passBeganMs;
    private long lastFoundMs;

    TopicPurge(long uid, int partitions, CleanupStore store, long nowMs) {
        this.uid = uid;
        this.partitions = partitions;
        this.store = store;
        listings = store.listings();
        lastFoundMs = nowMs;
    }

    /** It is finished by a pass that finds every prefix empty, long after the last object was found. */
    Progress run(long nowMs) throws IOException {
        if (!listings.isDue(nowMs)) {
            return Progress.WAITING;
        }
        if (nextPartition == 0) {
            passBeganMs = nowMs;
        }
        for (int requests = 0; requests < CleanupStore.STEP; requests++) {
            if (keys.hasNext()) {
                lastFoundMs = nowMs;
                store.delete(keys.next()); // if this fails, the next pass lists the key again
            } else if (nextPartition < partitions) {
                keys = store.chunkKeys(TierStore.prefix(new GroupId(uid, nextPartition)))
                        .iterator();
                nextPartition++;
            } else {
                nextPartition = 0;
                listings.done(nowMs);
                return passBeganMs - lastFoundMs >= QUIET_MS ? Progress.FINISHED : Progress.WAITING;
            }
        }
        return Progress.MORE;
    }
}
