package io.raftmq.broker.replica.runtime;

import io.raftmq.store.SpareEntries;

/**
 * What a replica could delete for lack of space.
 *
 * @param consumed the entries that only consumed messages need
 * @param end the first Raft index that stays even if unconsumed messages go
 */
public record Trimmable(SpareEntries consumed, long end) {
    public static final Trimmable NOTHING = new Trimmable(SpareEntries.NONE, 0);
}
