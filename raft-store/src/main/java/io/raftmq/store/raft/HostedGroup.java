package io.raftmq.store.raft;

import io.raftmq.store.RaftGroup;
import org.jspecify.annotations.Nullable;

/** A group as its host sees it. */
interface HostedGroup extends RaftGroup {
    /** Whether it is out of action. */
    boolean quarantined();

    /** Looks after what no event triggers; called every 100 ms while it has work, or less often if thousands of groups do. */
    void tick();

    /** Whether it needs ticks or a trim. */
    default boolean hasWork() {
        return false;
    }

    /** Observes the log's progress; called about once a second while {@link #needsSample}. */
    default void sample() {}

    /** Whether the log has changed lately, or has entries that wait. */
    default boolean needsSample() {
        return false;
    }

    /** Null while the replica does not run. */
    default @Nullable Trimmer trimmer() {
        return null;
    }
}
