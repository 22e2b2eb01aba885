package io.raftmq.store;

import io.netty.util.concurrent.EventExecutor;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Options for starting one Raft group on this node.
 *
 * @param id the group
 * @param initialVoters the voters of a new group; empty for a replica that joins a running group (it starts no election
 *     until it is added). Ignored when the group's log already exists
 * @param firstLeader the preferred first leader of a new group, for which the other voters delay their elections; null
 *     for any
 * @param syncBeforeAck whether an append is acknowledged only after fsync; false only for topics with {@code
 *     flush=async}
 * @param loop the thread that owns the listener's state. The group's own steps run there too, which avoids thread
 *     handoffs; it must outlive the group. If null, the steps and the listener run on threads that may block
 * @param committedVoters the voters that the group last reported as committed; empty if unknown. A replica without data
 *     that is among them is an initial voter that starts late, and may vote immediately. Any other replica that starts
 *     without data and without {@code initialVoters} first confirms the leader, since it may have been a voter before
 *     it was erased
 */
public record GroupOptions(
        GroupId id,
        Set<PeerAddress> initialVoters,
        @Nullable PeerAddress firstLeader,
        boolean syncBeforeAck,
        @Nullable EventExecutor loop,
        Set<PeerAddress> committedVoters) {
    public GroupOptions {
        initialVoters = Set.copyOf(initialVoters);
        committedVoters = Set.copyOf(committedVoters);
    }

    /** Creates options for which the committed voters are unknown. */
    public GroupOptions(
            GroupId id,
            Set<PeerAddress> initialVoters,
            @Nullable PeerAddress firstLeader,
            boolean syncBeforeAck,
            @Nullable EventExecutor loop) {
        this(id, initialVoters, firstLeader, syncBeforeAck, loop, Set.of());
    }

    /** Creates options with no preferred first leader and a listener that may block. */
    public GroupOptions(GroupId id, Set<PeerAddress> initialVoters, boolean syncBeforeAck) {
        this(id, initialVoters, null, syncBeforeAck, null);
    }
}
