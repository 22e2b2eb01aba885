package io.raftmq.store.commitlog.index;

import io.raftmq.store.commitlog.segment.Segment;

/**
 * Where one entry lies.
 *
 * @param segment its segment
 * @param index its Raft index
 * @param term its Raft term
 * @param place its packed place, or -1 when the segment's sidecar has it
 * @param ordinal its number in that sidecar
 */
public record EntryPlace(Segment segment, long index, long term, long place, int ordinal) {

    public boolean isInSidecar() {
        return place == -1;
    }
}
