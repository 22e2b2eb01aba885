package io.raftmq.broker.replica.read;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.EntryLostException;
import io.raftmq.store.RaftGroup;
import java.util.List;

/** Tells which batches were in entries that have been given up. A replica learns of such an entry when it first reads it. */
public final class LostBatches {
    private LostBatches() {}

    /** Never blocks. */
    public static boolean isKnown(QueueEntry located, RaftGroup group) {
        return located.position() >= QueueEntry.LOST_POSITION || group.isLost(located.raftIndex());
    }

    /** Also finds those that nobody has read, at the cost of an index lookup. Every entry of a partition is longer than a tombstone. */
    public static boolean lookUp(QueueEntry located, RaftGroup group) {
        return isKnown(located, group) || group.looksLost(located.raftIndex());
    }

    /** Reads the entries of all parcels, so that one retry gets past every lost one among them. */
    static void discover(List<Parcel> parcels, RaftGroup group) {
        for (Parcel parcel : parcels) {
            try {
                group.slice(parcel.batch().raftIndex()).close();
            } catch (EntryLostException known) {
                // The group remembers it.
            } catch (EntryGoneException | DamagedEntryException reportedByTheRetry) {
                return;
            }
        }
    }
}
