package io.raftmq.rocketmq.combination;

import java.util.Set;

/** What a workload may use. All workloads also have plain messages, and some whose listener fails once or always. */
enum Feature {
    FIFO,
    TIMER,
    TRANSACTION,
    /** The group wants one tag. Later a member with a second tag replaces the first member, or runs beside it. */
    FILTER,
    TTL,
    /** The topic keeps messages for seconds, and the group is paused for longer. */
    RETENTION,
    /** The group changes its kind of consumer. */
    TAKEOVER,
    /** The group is reset to the earliest message. */
    RESET,
    TIER,
    /** A classic producer sends some messages with a priority. */
    PRIORITY,
    /** Some timers are replaced or cancelled by their key. */
    TIMER_KEY,
    /** The group is paused until the topic refuses sends. */
    BACKLOG_LIMIT,
    /** A canary runs beside the other members, and later leaves. */
    CANARY,
    /** Each message belongs to a lite topic, and two members subscribe to different ones. */
    LITE;

    boolean combinesWith(Feature other) {
        return !excluded().contains(other) && !other.excluded().contains(this);
    }

    private Set<Feature> excluded() {
        return switch (this) {
            case CANARY -> Set.of(TAKEOVER);
            case LITE -> Set.of(TIMER, TRANSACTION, FILTER, TAKEOVER, PRIORITY, TIMER_KEY, CANARY);
            default -> Set.of();
        };
    }
}
