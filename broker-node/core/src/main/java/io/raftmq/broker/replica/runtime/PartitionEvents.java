package io.raftmq.broker.replica.runtime;

import io.raftmq.store.GroupId;

/** What a partition tells its host; on any thread, and never waited for. */
public interface PartitionEvents {
    /** Its leadership or its membership changed. */
    void changed(GroupId id);

    /** It stopped for good on this run; the node goes on without it. */
    void quarantined(GroupId id, String why);

    /** It stopped because of a bug or a fault of the environment; its data is not known to be corrupt. */
    default void failed(GroupId id, String why) {
        quarantined(id, why);
    }

    /** It stops because an assertion failed. Only tests enable those, and a restart of the replica must not hide the failure from them. */
    default void assertionFailed(GroupId id, AssertionError error) {
        throw error;
    }
}
