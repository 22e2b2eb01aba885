package io.raftmq.chaos.history;

/**
 * What happened to consumers and their topics. Times are as in {@link Event}. A topic is known by a number, which is the sender
 * in its messages' stamps; a topic that is created again has a new number.
 */
public sealed interface LifecycleEvent extends Event {
    /** The reader of a group whose members share its messages. In a broadcast group each member name is a reader. */
    int WHOLE_GROUP = -1;

    /** The group's subscriptions include the topic. */
    record Subscribed(long nanos, String group, int topic) implements LifecycleEvent {}

    /** The topic is about to be deleted. */
    record TopicDeleted(long nanos, int topic) implements LifecycleEvent {}

    /** A member's {@code start()}, or its first poll or receive, returned. */
    record Started(long nanos, String group, int reader, String member) implements LifecycleEvent {}

    /** A member's application was called with a message. */
    record Called(long nanos, String group, int reader, String member, Stamp stamp) implements LifecycleEvent {}

    /** A member's {@code close()} returned, after an interrupt or without one. */
    record Closed(long nanos, String member, boolean interrupted) implements LifecycleEvent {}

    /** A member's process was killed. */
    record Killed(long nanos, String member) implements LifecycleEvent {}

    /** The group need not consume what is acknowledged from here on. */
    record Retired(long nanos, String group) implements LifecycleEvent {}

    /** The group's dead letter queue holds the message. */
    record DeadLettered(long nanos, String group, Stamp stamp) implements LifecycleEvent {}

    /**
     * A trace, requested at {@code asked}, showed a message leased to a member.
     *
     * @param sameLeader whether the partition has had one leader since before the member started
     */
    record LeaseSeen(long nanos, long asked, String member, String message, boolean sameLeader)
            implements LifecycleEvent {}
}
