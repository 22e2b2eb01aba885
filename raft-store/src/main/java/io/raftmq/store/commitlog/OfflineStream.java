package io.raftmq.store.commitlog;

import io.raftmq.store.commitlog.segment.SalvagedSegment;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The writes of one stream of a stopped node's log, in order, with one segment open at a time. */
final class OfflineStream implements AutoCloseable {
    private final Path directory;
    private final List<SegmentHeader> segments;
    private final Consumer<String> gaps;
    private final int lastUsed;
    private int number;
    private @Nullable SalvagedSegment current;
    private long syncedUpTo;

    record Write(SegmentHeader segment, long orderKey, List<SalvagedSegment.Found> records) {}

    OfflineStream(Path directory, List<SegmentHeader> segments, Consumer<String> gaps) {
        this.directory = directory;
        this.segments = segments;
        this.gaps = gaps;
        // The next segment may have been created ahead of time.
        int last = segments.size() - 1;
        while (last > 0 && !isUsed(segments.get(last))) {
            last--;
        }
        lastUsed = last;
    }

    private boolean isUsed(SegmentHeader header) {
        try (SalvagedSegment segment = new SalvagedSegment(directory, header, false, gaps)) {
            return segment.beginsWithRecord();
        } catch (IOException reportedWhenItIsRead) {
            return true;
        }
    }

    /** Null at the stream's end. */
    @Nullable
    Write next() throws IOException {
        for (; number < segments.size(); number++) {
            SegmentHeader header = segments.get(number);
            try {
                if (current == null) {
                    current = new SalvagedSegment(directory, header, number < lastUsed, gaps);
                }
                List<SalvagedSegment.Found> records = current.nextWrite();
                syncedUpTo = Math.max(syncedUpTo, current.syncedUpTo());
                if (records != null) {
                    return new Write(header, current.orderKey(), records);
                }
            } catch (IOException e) {
                gaps.accept("segment " + Segment.name(header.start()) + " cannot be read to its end: " + e);
            }
            close();
        }
        return null;
    }

    /** The log position below which everything is known to have been fsynced. */
    long syncedUpTo() {
        return syncedUpTo;
    }

    @Override
    public void close() throws IOException {
        SalvagedSegment open = current;
        current = null;
        if (open != null) {
            open.close();
        }
    }
}
