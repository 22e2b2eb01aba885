package io.raftmq.store;

import org.jspecify.annotations.Nullable;

/** Distinguishes corrupt data from other failures, and holds the recovery advice, which can lose data if misapplied. */
public final class Corruption {
    /** Appended to every message about a data directory that is no longer usable. */
    public static final String ADVICE =
            "Keep this data directory, and do not restore files from a copy. The node may be"
                    + " rebuilt from an empty directory only if all other nodes are ready and its partitions have a majority"
                    + " without it: a cluster of one node, and partitions of one or two replicas, lose their data that way; raftmq recover keeps what can be read. See"
                    + " \"A replica in quarantine\" in docs/operations/recovery.md";

    private Corruption() {}

    /** Whether {@code failure} or one of its causes reports stored bytes that are corrupt or unreadable. */
    public static boolean caused(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedEntryException) {
                return true;
            }
        }
        return false;
    }
}
