package io.raftmq.store.transport;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogManager;
import io.raftmq.store.DamagedEntryException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a replicator pause at a corrupt entry until it is repaired. JRaft stops the whole replica if its storage has no entry to give,
 * so the storage throws instead, and the replicator is told that the log ends there. It then waits for more entries, which would return
 * at once; that wait is delayed.
 */
public final class ReplicatorReads {
    private static final ThreadLocal<ReplicatorReads> CURRENT = ThreadLocal.withInitial(ReplicatorReads::new);
    private static final Executor LATER = CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS);
    /** JRaft's id of a wait that is already over. */
    private static final long NO_WAIT = 0;

    private boolean reading;
    private boolean metCorruption;

    private ReplicatorReads() {}

    /** Whether the calling thread reads an entry for a replicator, and so may be thrown a {@link DamagedEntryException}. */
    public static boolean isReading() {
        return CURRENT.get().reading;
    }

    /** Reads an entry and takes its payload into {@code held}; null if there is none, or it is corrupt. */
    static @Nullable LogEntry take(LogManager log, long index, HeldPayloads held) {
        ReplicatorReads here = CURRENT.get();
        here.reading = true;
        here.metCorruption = false;
        try {
            LogEntry entry = log.getEntry(index);
            return entry == null ? null : held.takeFrom(entry);
        } catch (DamagedEntryException e) {
            here.metCorruption = true;
            return null;
        } finally {
            here.reading = false;
        }
    }

    /** As {@link LogManager#wait}, which a replicator calls right after a read that gave it nothing to send. */
    static long waitForMore(LogManager log, long lastIndex, LogManager.NewLogCallback callback, Object argument) {
        if (!CURRENT.get().metCorruption) {
            return log.wait(lastIndex, callback, argument);
        }
        LATER.execute(() -> log.wait(lastIndex, callback, argument));
        return NO_WAIT;
    }
}
