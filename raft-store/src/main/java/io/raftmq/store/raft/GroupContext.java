package io.raftmq.store.raft;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftmq.store.GroupId;
import org.jspecify.annotations.Nullable;

/** What the adapters of one group need to know and to tell. */
interface GroupContext {
    GroupId id();

    /** False for a group whose entries are acknowledged once written. */
    boolean syncBeforeAck();

    /** Whether the calling thread may wait for the disk: not on the group's loop. */
    boolean mayWait();

    /** Whether an append waits for room on the disk. */
    default boolean waitsForRoom() {
        return false;
    }

    /** More of the log is on disk (or written) than before, up to {@code last}. */
    void logAdvanced(LogEntry last);

    /** The log has another latest configuration, committed or not. */
    void configurationChanged();

    /** A configuration may have been committed. */
    void membershipMayHaveChanged();

    /** JRaft lets this replica lead on in a term in which it led before: see {@link LeadAgain}. */
    void leadAgain(long term);

    /** The leadership is over, also one that was only about to go on. */
    void leadsNoMore();

    /** Whether the committed empty entry begins the leadership that it was proposed for: it may be over again. */
    boolean leadsOn(LeadAgain.Marker committed);

    /** What a state check wants to be run at each empty entry; null if none does. */
    @Nullable
    Runnable taskAtEmptyEntries();

    /** As {@link #quarantine}, for any failure: it counts as corruption only if {@code cause} proves that. */
    void fail(String why, @Nullable Throwable cause);

    /** Takes this replica out of action because its data is corrupt; it will be erased. Returns at once; may be called from any thread, more than once. */
    void quarantine(String why, @Nullable Throwable cause);
}
