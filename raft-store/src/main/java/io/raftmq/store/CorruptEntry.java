package io.raftmq.store;

/** An entry of a group's log whose bytes on this node's disk fail their checksum or cannot be read. */
public record CorruptEntry(GroupId group, long index, long term) {
    @Override
    public String toString() {
        return group + " entry " + index + " (term " + term + ")";
    }
}
