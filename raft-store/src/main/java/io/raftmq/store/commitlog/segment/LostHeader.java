package io.raftmq.store.commitlog.segment;

import io.raftmq.store.commitlog.disk.DiskFile;
import java.io.IOException;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Derives a segment's header from its records. The reference is the last trailer that names a position in this segment: what an older
 * segment left in a reused file names an earlier one, and a payload that imitates records is followed by a real trailer.
 */
final class LostHeader {
    private static final int ALIGNMENT = 8;
    private static final int MAX_EXCESS_MISFITS = 100;

    private LostHeader() {}

    /** Null unless most records agree with the reference. */
    static @Nullable SegmentHeader derive(DiskFile file, long start) throws IOException {
        ScanWindow window = new ScanWindow(new SegmentHeader(start, 0, false), file, file.size());
        long reference = lastTrailer(window, start);
        if (reference < 0) {
            return null;
        }
        SaltSolver solver = new SaltSolver(reference, window.mask(reference));
        boolean cold = false;
        long balance = -1; // the reference agrees with itself
        long at = SegmentHeader.BYTES;
        while (balance > -MAX_EXCESS_MISFITS) {
            RecordHeader record = window.unverified(at);
            if (record != null && solver.add(at, window.mask(at))) {
                cold |= record.type() == RecordHeader.MOVED;
                balance++;
                at += record.size();
            } else if (at < reference) {
                balance -= record == null ? 0 : 1;
                at += ALIGNMENT;
            } else {
                break;
            }
        }
        OptionalLong salt = balance > 0 ? solver.salt() : OptionalLong.empty();
        return salt.isPresent() ? new SegmentHeader(start, salt.getAsLong(), cold) : null;
    }

    private static long lastTrailer(ScanWindow window, long start) throws IOException {
        long last = -1;
        for (long at = SegmentHeader.BYTES; at < window.size(); at += ALIGNMENT) {
            RecordHeader record = window.unverified(at);
            if (record != null
                    && record.type() == RecordHeader.TRAILER
                    && record.term() > start // the position up to which the log was synced
                    && record.term() <= start + at
                    && window.payloadIntact(record, at)) {
                last = at;
            }
        }
        return last;
    }
}
