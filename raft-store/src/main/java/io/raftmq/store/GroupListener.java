package io.raftmq.store;

import java.util.List;

/**
 * Callbacks from a Raft group to the layer above. All calls come sequentially from the group's state machine thread; a
 * call may block, which delays only this group. Typically each is posted, in order, to the event loop that owns the
 * partition's state.
 */
public interface GroupListener {
    /**
     * Entries were committed and are fsynced on this node (only written, for a group with {@code flush=async}). The
     * receiver applies them in order with {@link GroupState#newBatch()}. Entries at or below the {@link
     * GroupState#appliedIndex()} at startup are never delivered again.
     */
    void onCommitted(List<CommittedEntry> entries);

    /**
     * Runs {@code task} when all entries delivered so far are written to the state, and before any later one is. The task is
     * short. A listener that does not run it takes part in state checks only while its group is idle.
     */
    default void afterApplied(Runnable task) {}

    /**
     * Whether followers may learn of a quiet group's last commit after 1.2 s instead of 0.4 s while many groups are active, which saves
     * CPU. Asked once, when the replica starts.
     */
    default boolean toleratesLateCommits() {
        return false;
    }

    /** This node is now the leader in {@code term}; all previously committed entries have been delivered. */
    void onLeaderStart(long term);

    /**
     * This node is no longer the leader. Pending proposals either get {@link Proposal#failed} or are committed later.
     */
    void onLeaderStop();

    /** The group follows {@code leader} in {@code term}. */
    void onFollow(PeerAddress leader, long term);

    /** The leader that the group followed is lost, and no other is known yet. */
    default void onLeaderLost() {}

    /** As {@link #onLeaderLost}, when the leader has asked this replica to take over. */
    default void onAskedToLead() {
        onLeaderLost();
    }

    /** The membership that is now committed. */
    void onMembership(Membership membership);

    /**
     * The state is about to be replaced by a snapshot. Returns only when every delivered entry has been written and
     * nothing more will be written until {@link #onStateReplaced()}.
     */
    void beforeStateReplaced();

    /** A snapshot replaced the {@link GroupState}: discard cached state and reload it. */
    void onStateReplaced();

    /**
     * This replica stopped for the rest of this process's life because of a corrupt log or diverged state. The node
     * continues without it; the layer above reports it and has it rebuilt from its peers.
     */
    void onQuarantined(String why);

    /**
     * This replica stopped because of a bug or an environment failure. There is no evidence that its data is corrupt,
     * and the same failure may affect every replica, so it must not be erased. It may be stopped and restarted.
     */
    default void onFailed(String why) {
        onQuarantined(why);
    }
}
