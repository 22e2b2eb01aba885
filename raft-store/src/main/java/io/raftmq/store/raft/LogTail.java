package io.raftmq.store.raft;

import com.alipay.sofa.jraft.entity.LogEntry;
import java.util.Arrays;
import java.util.List;

/** Knows, without reading the log, from which index on it holds no more than about 16 MiB. Thread-safe. */
final class LogTail {
    private static final long STEP_BYTES = 4 << 20;
    private static final int STEPS = 4;

    /** The first index of each of the last steps, oldest first. */
    private final long[] starts = new long[STEPS];

    private long bytesInStep;

    /** @param nextIndex the sizes of earlier entries are not known, so they do not count as part of the tail */
    LogTail(long nextIndex) {
        Arrays.fill(starts, nextIndex);
    }

    synchronized long firstIndex() {
        return starts[0];
    }

    synchronized void appended(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (bytesInStep >= STEP_BYTES) {
                System.arraycopy(starts, 1, starts, 0, STEPS - 1);
                starts[STEPS - 1] = entry.getId().getIndex();
                bytesInStep = 0;
            }
            bytesInStep += entry.getData() == null ? 0 : entry.getData().remaining();
        }
    }

    /** The log was truncated or reset, and continues at {@code nextIndex}. */
    synchronized void continuesAt(long nextIndex) {
        Arrays.setAll(starts, step -> Math.min(starts[step], nextIndex));
    }
}
