package io.raftmq.rocketmq.combination;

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
    TIER
}
