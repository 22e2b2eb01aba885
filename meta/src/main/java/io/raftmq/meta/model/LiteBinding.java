package io.raftmq.meta.model;

/**
 * How a group reads lite topics.
 *
 * @param topic the parent topic; empty for an ordinary group
 * @param wildcard whether it reads all lite topics, as an ordinary shared group does
 * @param exclusive whether a subscription ends the other members' subscriptions to that lite topic
 * @param resetOnTakeover whether the new subscriber then starts at the first message
 * @param resetOnUnsubscribe whether unsubscribing moves the group back to the lite topic's first message
 * @param quota the maximum number of subscriptions of a member
 */
public record LiteBinding(
        String topic,
        boolean wildcard,
        boolean exclusive,
        boolean resetOnTakeover,
        boolean resetOnUnsubscribe,
        int quota) {
    public static final int DEFAULT_QUOTA = 2_000;

    /** A partition compares a member's whole set in one step on its event loop. */
    public static final int MAX_QUOTA = 20_000;

    public static final LiteBinding NONE = new LiteBinding("", false, false, false, false, DEFAULT_QUOTA);

    public boolean isBound() {
        return !topic.isEmpty();
    }

    /** Whether each member subscribes to its own lite topics. */
    public boolean isSelective() {
        return isBound() && !wildcard;
    }
}
