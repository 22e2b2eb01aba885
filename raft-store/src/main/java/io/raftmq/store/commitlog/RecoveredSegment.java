package io.raftmq.store.commitlog;

import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentContents;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A segment that recovery found. The contents of a sealed one stay on the disk until they are needed: decoded, those of all
 * segments would take many times the heap of the index that is built from them.
 *
 * @param scanned its contents if it had no intact sidecar
 */
record RecoveredSegment(Segment segment, @Nullable SegmentContents scanned) {

    SegmentContents load() throws IOException {
        if (scanned != null) {
            return scanned;
        }
        SegmentContents contents = Objects.requireNonNull(segment.sidecar()).contents();
        segment.settle(contents);
        return contents;
    }
}
