package io.raftmq.broker.replica.runtime;

import io.raftmq.meta.model.Topic;

/**
 * A replica's figures from {@link Archive}, for other threads.
 *
 * @param archived bytes of live objects in the store
 * @param cached bytes of archived batches that are still local
 */
public record TierSizes(long archivedTo, long archived, long cached, long unarchived) {

    /** Whether disk pressure treats the replica as tiered. Turning the tier off leaves the archive until it expires. */
    public boolean isTiered(Topic topic) {
        return archived > 0 || topic.config().localRetention().isOn();
    }
}
