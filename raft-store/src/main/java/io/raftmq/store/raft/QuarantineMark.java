package io.raftmq.store.raft;

import io.raftmq.store.GroupId;
import io.raftmq.store.state.StateStore;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Records that a replica's state diverged, which a start could not find out again. It lasts until the replica is erased. */
final class QuarantineMark {
    private QuarantineMark() {}

    /** Durable with the next flush of the state. */
    static void write(StateStore store, GroupId group, String why) {
        store.writeLocal(group, changes -> changes.put(LocalKinds.QUARANTINE, 0, why.getBytes(StandardCharsets.UTF_8)));
    }

    /** Why the replica was quarantined, if it was. */
    static Optional<String> read(StateStore store, GroupId group) {
        return Optional.ofNullable(store.readLocal(group, LocalKinds.QUARANTINE, 0))
                .map(why -> new String(why, StandardCharsets.UTF_8));
    }
}
