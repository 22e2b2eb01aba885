package io.raftmq.store.raft;

import io.raftmq.store.GroupId;
import io.raftmq.store.state.StateStore;

/** Records that a recovery could not use a replica, whose data may exist nowhere else. It is never started and never erased. */
final class SetAsideMark {
    static final String REASON =
            "a recovery set this replica aside; save its messages with raftmq dump, then rebuild the node";

    private SetAsideMark() {}

    /** Durable with the next flush of the state. */
    static void write(StateStore store, GroupId group) {
        store.writeLocal(group, changes -> changes.put(LocalKinds.SET_ASIDE, 0, new byte[] {1}));
    }

    static boolean isOn(StateStore store, GroupId group) {
        return store.readLocal(group, LocalKinds.SET_ASIDE, 0) != null;
    }
}
