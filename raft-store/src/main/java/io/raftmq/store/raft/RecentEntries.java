package io.raftmq.store.raft;

import com.alipay.sofa.jraft.entity.LogEntry;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The entries that were appended last, for as long as somebody else, or the time until the next collection, keeps them in memory.
 * Consumers at the log's end want what was just appended. JRaft asks its log for the entry before those it sends, and for
 * the one before those it is sent, only to learn its term; it has often just let go of it, and all of its bytes would be
 * read and checked once more. Thread-safe.
 */
final class RecentEntries {
    /** More than one group has on the way at once, and what comes while a consumer's request is on its way. */
    private static final int MOST = 64;

    private final AtomicReferenceArray<@Nullable WeakReference<LogEntry>> byIndex = new AtomicReferenceArray<>(MOST);

    /** The log may have it from now on; until then it is not to be asked for. */
    void appending(LogEntry entry) {
        byIndex.set(slot(entry.getId().getIndex()), new WeakReference<>(entry));
    }

    @Nullable
    LogEntry find(long index) {
        WeakReference<LogEntry> kept = byIndex.get(slot(index));
        LogEntry entry = kept == null ? null : kept.get();
        return entry != null && entry.getId().getIndex() == index ? entry : null;
    }

    /** Some of them are no longer in the log. */
    void forget() {
        for (int i = 0; i < MOST; i++) {
            byIndex.set(i, null);
        }
    }

    private static int slot(long index) {
        return Math.floorMod(index, MOST);
    }
}
