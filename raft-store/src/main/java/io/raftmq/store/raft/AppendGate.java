package io.raftmq.store.raft;

import io.raftmq.store.GroupId;

/** Lets a node that lacks space pause its followers. The leader repeats what was refused. Called on event loops: must not block. */
public interface AppendGate {
    AppendGate OPEN = (group, bytes, committed) -> true;

    /**
     * Whether the replica may take a request of its leader now.
     *
     * @param bytes of the entries, or by which a snapshot exceeds the log that it replaces; 0 for a probe
     * @param committed whether the group has already committed them without this replica
     */
    boolean admits(GroupId group, long bytes, boolean committed);
}
