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
 */
public record GroupOptions(
        GroupId id,
        Set<PeerAddress> initialVoters,
        @Nullable PeerAddress firstLeader,
        boolean syncBeforeAck,
        @Nullable EventExecutor loop) {
    public GroupOptions {
        initialVoters = Set.copyOf(initialVoters);
    }

    /** With any first leader, and a listener that may wait. */
    public GroupOptions(GroupId id, Set<PeerAddress> initialVoters, boolean syncBeforeAck) {
        this(id, initialVoters, null, syncBeforeAck, null);
    }
}
