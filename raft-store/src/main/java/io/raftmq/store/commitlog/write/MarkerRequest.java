package io.raftmq.store.commitlog.write;

import io.raftmq.store.commitlog.index.GroupIndex;
import io.raftmq.store.commitlog.segment.DamageReasons;
import io.raftmq.store.commitlog.segment.GroupContents;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.Urgency;
import java.io.IOException;

/** Says anew which entries a group has: truncation at either end, reset, erasure. */
public final class MarkerRequest extends LogRequest {
    private final boolean erase;
    private final long first;
    private final long last;

    private MarkerRequest(GroupIndex index, boolean sync, boolean erase, long first, long last) {
        super(index, sync);
        this.erase = erase;
        this.first = first;
        this.last = last;
    }

    public static MarkerRequest bounds(GroupIndex index, long first, long last, boolean sync) {
        return new MarkerRequest(index, sync, false, first, last);
    }

    boolean erases() {
        return erase;
    }

    public static MarkerRequest erase(GroupIndex index) {
        return new MarkerRequest(index, true, true, 0, 0);
    }

    /** Says again what holds for the group now. */
    static MarkerRequest again(GroupIndex index) {
        return index.present() || index.damage() != null
                ? bounds(index, index.first(), index.last(), true)
                : erase(index);
    }

    @Override
    Urgency urgency() {
        return Urgency.FREEING;
    }

    @Override
    long bytes() {
        return RecordHeader.BYTES;
    }

    @Override
    int runs() {
        return 1;
    }

    @Override
    int entries() {
        return 0;
    }

    @Override
    void place(SegmentAppender to) throws IOException {
        // A corrupt entry needs no marker: its segment stays, and tells of it, for as long as the entry is live.
        byte unlessErased = DamageReasons.isPermanent(index.damage()) ? RecordHeader.DAMAGED : 0;
        to.addBounds(erase ? RecordHeader.ERASED : unlessErased, index.group(), first, last);
    }

    @Override
    void publish(SegmentAppender in) {
        GroupContents contents = in.contents(index.group());
        if (erase) {
            index.erase(in.segment(), contents);
        } else {
            index.bound(in.segment(), contents, first, last);
        }
    }
}
