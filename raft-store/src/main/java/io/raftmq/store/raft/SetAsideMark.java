package io.raftmq.store.raft;

import io.raftmq.store.GroupId;
import io.raftmq.store.state.StateStore;
import java.util.Arrays;

/** Records that a recovery could not use a replica, whose data may exist nowhere else. It is never started and never erased. */
final class SetAsideMark {
    static final String REASON =
            "a recovery set this replica aside; save its messages with raftmq dump, then rebuild the node";

    /** Release 0.2.0 also set aside a replica that had a single corrupt entry. */
    private static final byte[] REVIVABLE = {1};

    private static final byte[] FINAL = {2};

    private SetAsideMark() {}

    /** Durable with the next flush of the state. */
    static void write(StateStore store, GroupId group) {
        store.writeLocal(group, changes -> changes.put(LocalKinds.SET_ASIDE, 0, FINAL));
    }

    static boolean isOn(StateStore store, GroupId group) {
        return store.readLocal(group, LocalKinds.SET_ASIDE, 0) != null;
    }

    static boolean isRevivable(StateStore store, GroupId group) {
        return Arrays.equals(store.readLocal(group, LocalKinds.SET_ASIDE, 0), REVIVABLE);
    }

    static void remove(StateStore store, GroupId group) {
        store.writeLocal(group, changes -> changes.delete(LocalKinds.SET_ASIDE, 0, 1));
    }
}
