package io.raftmq.store.commitlog;

import io.raftmq.store.GroupId;
import io.raftmq.store.SpareEntries;
import io.raftmq.store.commitlog.index.GroupIndex;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.Urgency;
import io.raftmq.store.commitlog.write.ReclaimPressure;
import java.util.HashMap;
import java.util.Map;

/** What takes the log's space, and how it can be got back. Thread-safe. */
public final class LogSpace {
    private final LogAssembly parts;

    LogSpace(LogAssembly parts) {
        this.parts = parts;
    }

    /** The bytes of each group's entries, whether the group runs or not. */
    public Map<GroupId, Long> bytesByGroup() {
        Map<GroupId, Long> bytes = new HashMap<>();
        parts.groups().all().forEach(index -> bytes.put(index.group(), index.bytes()));
        return bytes;
    }

    /** The bytes of these entries together. */
    public long bytesOf(Map<GroupId, SpareEntries> spare) {
        long bytes = 0;
        for (GroupIndex index : parts.groups().all()) {
            SpareEntries entries = spare.get(index.group());
            if (entries != null) {
                bytes += index.bytes(0, entries.pinnedFirst()) + index.bytes(entries.pinnedEnd(), entries.end());
            }
        }
        return bytes;
    }

    /** Bytes that come back without a further trim: segments that are being deleted, and what {@link #compact} gains. */
    public long reclaimableBytes() {
        long unlisted = parts.files().bytes();
        long gain = 0;
        for (Segment segment : parts.files().all()) {
            unlisted -= segment.allocated();
            gain += ReclaimPressure.gain(segment);
        }
        return gain + Math.max(0, unlisted);
    }

    /** While on, a segment is rewritten even if only a tenth of it has been trimmed. */
    public void compact(boolean on) {
        parts.pressure().urgent(on);
    }

    /** False if the disk is so full that a partition cannot even store a trim. */
    public boolean takesEntries() {
        return essentialBytesLeft() > 0;
    }

    /** What Raft entries may still write. They may use half of the reserve. */
    public long essentialBytesLeft() {
        return parts.writer().left(Urgency.ESSENTIAL);
    }
}
