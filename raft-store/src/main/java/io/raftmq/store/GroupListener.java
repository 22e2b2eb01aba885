package io.raftmq.store;

import java.util.List;

/**
 * What a group tells the layer above. All calls come from the group's own state machine thread, one after the other;
 * a call may block (that holds this group back, and nothing else). Typically each is posted to the loop that owns the
 * partition's state, in order.
 */
public interface GroupListener {
    /**
     * Entries were committed and are on this node's own disk (written, for a group with {@code flush=async}). The
     * receiver writes their effects with {@link GroupState#newBatch()} in order. Entries at or below
     * {@link GroupState#appliedIndex()} as of the start are never delivered again.
     */
    void onCommitted(List<CommittedEntry> entries);

    /**
     * Runs {@code task} when all entries delivered so far are written to the state, and before any later one is. The task is
     * short. A listener that does not run it takes part in state checks only while its group is idle.
     */
    default void afterApplied(Runnable task) {}

    /** This node leads from now on, under {@code term}; everything committed before has been delivered. */
    void onLeaderStart(long term);

    /** This node no longer leads; proposals still open will be told {@link Proposal#failed} or committed later. */
    void onLeaderStop();

    /** The group follows {@code leader} in {@code term}. */
    void onFollow(PeerAddress leader, long term);

    /** The leader that the group followed is lost, and no other is known yet. */
    default void onLeaderLost() {}

    /** The membership that is now committed. */
    void onMembership(Membership membership);

    /**
     * The state is about to be replaced by a snapshot. Returns only when every delivered entry has been written and
     * nothing more will be written until {@link #onStateReplaced()}.
     */
    void beforeStateReplaced();

    /** A snapshot replaced {@link GroupState}: forget what was cached and read it anew. */
    void onStateReplaced();

    /**
     * This replica stopped for good on this run (damaged log, diverged state). The node goes on without it; the layer
     * above reports it and has the replica rebuilt from its peers.
     */
    void onQuarantined(String why);

    /**
     * This replica stopped because of a bug or a fault of its environment. Nothing says that its data is corrupt, and the same
     * fault may strike every replica, so it must not be erased. It may be stopped and started again.
     */
    default void onFailed(String why) {
        onQuarantined(why);
    }
}
