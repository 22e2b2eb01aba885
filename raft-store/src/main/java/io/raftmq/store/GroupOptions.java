package io.raftmq.store;

import io.netty.util.concurrent.EventExecutor;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How to start one group on this node.
 *
 * @param id the group
 * @param initialVoters the voters of a group that has never run anywhere; empty for a replica that joins a running
 *     group (it waits to be added, and never starts an election before). Ignored when the group's log already exists.
 * @param firstLeader who of them is to lead a group that has never run: the others give it a head start. Null: any
 * @param syncBeforeAck false only for topics with {@code flush=async}: an append is answered once written
 * @param loop the thread that owns what the group's listener owns. The group's own steps run there too, so that an entry
 *     goes its way without waking others; it must outlive the group. Null: they run on threads that may wait, as the listener then may, too
 * @param committedVoters the voters that the group last reported as committed; empty if unknown. A replica without data that is
 *     among them is an initial voter that starts late, and may vote at once. Any other replica that starts without data and without
 *     {@code initialVoters} first confirms the leader, since it may have been a voter before it was erased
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

    /** Without knowledge of the committed voters. */
    public GroupOptions(
            GroupId id,
            Set<PeerAddress> initialVoters,
            @Nullable PeerAddress firstLeader,
            boolean syncBeforeAck,
            @Nullable EventExecutor loop) {
        this(id, initialVoters, firstLeader, syncBeforeAck, loop, Set.of());
    }

    /** With any first leader, and a listener that may wait. */
    public GroupOptions(GroupId id, Set<PeerAddress> initialVoters, boolean syncBeforeAck) {
        this(id, initialVoters, null, syncBeforeAck, null);
    }
}
