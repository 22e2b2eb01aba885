package io.raftmq.meta.record;

/**
 * The levels of what may be written to the logs. The cluster's level rises only when every registered node can replay
 * it, so during a rolling upgrade the new binaries write like the old ones.
 *
 * <p>{@code docs/reference/feature-levels.md} is generated from these constants and their Javadoc.
 */
public final class FeatureLevel {
    /** The base feature set. */
    public static final int FIRST = 1;
    /** From here on there are users and permissions. */
    public static final int USERS = 2;
    /**
     * From here on RocketMQ's classic and gRPC clients are served. The metadata stores replica limits, unfinished clones
     * and forks, and the index by which leader reports and erasures are checked.
     */
    public static final int INTEGRITY = 3;
    /** From here on timed and half messages record the user who sent them. */
    public static final int OWNERS = 3;

    /** From here on waiting retries are spilled to disk, so any number can wait. */
    public static final int SPILLED_RETRIES = 3;

    /** From here on messages that wait for their FIFO message group are spilled to disk, so any number can wait. */
    public static final int SPILLED_TAILS = 4;

    /** From here on messages that were acknowledged behind a failed one of their FIFO message group are delivered again after it. */
    public static final int DEFERRED_ACKS = 5;

    /** From here on timers can be replaced and cancelled by key. */
    public static final int TIMER_KEYS = 5;

    /** From here on the key index stores many hashes in a row. */
    public static final int PACKED_KEYS = 3;

    /** From here on the claims that a batch takes are stored many in a row. */
    public static final int PACKED_CLAIMS = 3;

    /** From here on a dedupe key or a succeeded claim costs one write, and expired ones are deleted by range. */
    public static final int KEY_GENERATIONS = 4;

    /** From here on the retries of gRPC producers are stored once, and so are those of classic producers if the topic asks for it. */
    public static final int RETRY_KEYS = 4;

    /** From here on queue-bound and exclusive groups have dead letters. */
    public static final int OWNER_DEAD_LETTERS = 3;

    /** From here on there are groups of RocketMQ clients and {@code raftmq migrate}, and names may contain a vertical bar. */
    public static final int CLASSIC_GROUPS = 3;

    /** From here on a group without live members can change its protocol or mode, and a declared group's FIFO flag is stored. */
    public static final int TAKEOVER = 4;

    /** From here on a classic group's dead letters can be listed, resent and deleted, and messages can be redelivered to it. */
    public static final int CLASSIC_DEAD_LETTERS = 4;

    /** From here on classic RocketMQ clients can consume in POP mode. */
    public static final int POP = 4;

    /** From here on a partition stores where a classic group began, which clients have followed a reset, for how long a lock has not been renewed, and the lowest offset that recent recoveries have reused. */
    public static final int CLASSIC_POSITIONS = 5;

    /** From here on users can have a signing secret. */
    public static final int SIGNING_SECRETS = 3;

    /** From here on a cluster can be backed up, and topics can be restored. */
    public static final int BACKUP = 3;

    /** From here on a restore pauses deadlines and can replace single partitions, and a recovered cluster keeps its former ids. */
    public static final int LOSSLESS_RESTORE = 4;

    /** From here on users can have the observe grant. */
    public static final int OBSERVERS = 3;

    /** From here on grants can have exceptions. */
    public static final int GRANT_EXCEPTIONS = 4;

    /** From here on a user can be disabled or strict, and keeps all actions of an ACL 2.0 policy. */
    public static final int ACL_ACTIONS = 6;

    /** From here on a retry or dead-letter topic remembers the topics of its copies when they or its group are deleted, so that their grants still apply. */
    public static final int FORMER_ORIGINS = 5;

    /** From here on nodes can have named listeners, IPv6 addresses, and a Raft address other than their first. */
    public static final int ADDRESSES = 3;

    /** From here on {@code raftmq recover} can continue after a lost majority, and skip the numbers given out since. */
    public static final int RECOVERY = 3;

    /** From here on a corrupt entry that no replica has can be given up. */
    public static final int LOST_ENTRIES = 4;

    /** From here on nodes tell each other which partitions have a transaction check due. */
    public static final int DUE_CHECKS = 4;

    /** From here on routes of gRPC clients avoid failed nodes, and Python's push consumer gets one queue for each topic. */
    public static final int GRPC_FAILOVER = 4;

    /** From here on an operator can skip a single message. */
    public static final int SKIP_MESSAGE = 4;

    /** From here on deleting a group also deletes its retry topic. */
    public static final int RETRY_TOPIC_DELETION = 4;

    /** From here on partitions count what became of each group's messages: its ledger. Large partitions also keep more trace events, and message groups need fewer. */
    public static final int LEDGERS = 4;

    /** From here on an operator can empty a topic, or trim it to an offset or a time. */
    public static final int TOPIC_TRIM = 4;

    /** From here on unused groups leave memory, so a partition can have any number, and their drained retry topics are deleted. */
    public static final int DORMANT_GROUPS = 4;

    /** From here on settings change without a restart, and moves are queued for a rebalance or a new replication factor. */
    public static final int LIVE_CHANGES = 3;

    /** From here on a topic can have its own policy for a full disk. */
    public static final int DISK_FULL_POLICY = 4;

    /**
     * From here on the members of a group can differ in their topics and filters, and a revision can be rolled back. Dead
     * letters are found in former topics. gRPC clients get long tag lists and RocketMQ's meaning of SQL92.
     */
    public static final int MEMBER_SUBSCRIPTIONS = 4;

    /**
     * From here on a group can be paused, a topic has a permission and read and write queue counts, and a compressed
     * body may exceed its topic's size limit once decompressed.
     */
    public static final int ATTRIBUTES = 4;

    /** From here on a topic can keep its history in an object store: tiered storage. */
    public static final int TIER = 4;

    /** From here on the messages of a missing or corrupt archived object can be given up. */
    public static final int LOST_OBJECTS = 5;

    /** From here on a cluster stamps its object store, and so notices a copy of itself or of the store. */
    public static final int STORE_OWNER = 5;

    /** From here on the namespaces of RocketMQ's gRPC clients can be kept apart. */
    public static final int NAMESPACES = 5;

    /** From here on a topic can have a backlog limit. The metadata stores which groups count for it. */
    public static final int BACKLOG_LIMIT = 5;

    /** From here on there are lite topics, and groups that subscribe to them. */
    public static final int LITE = 5;

    /** From here on a group can have a canary property. */
    public static final int CANARIES = 5;

    /** From here on each side of a classic group with canaries has a stored position, also in the retry topic. */
    public static final int CANARY_POSITIONS = 6;

    /** From here on the retries that push consumers have left reach lite pull consumers, and a clone or fork of the group. */
    public static final int UNREAD_RETRIES = 6;

    /** From here on nodes can have a site, and a second site can keep standby copies. */
    public static final int SITES = 4;

    /** From here on a group can choose a release's defaults, and the default dead letter retention follows {@code topic.retention.time}. */
    public static final int GROUP_DEFAULTS = 5;

    /** From here on partitions follow a corrected clock at once, store delays as durations, and replicate the grace period after a jump in time. */
    public static final int TIMELINE = 5;

    /** From here on the message of an expired transaction is kept, so that an operator can still commit it. */
    public static final int EXPIRED_TRANSACTIONS = 6;

    /** From here on a backlog limit can name the groups that it protects, and the metadata stores which groups have no member. */
    public static final int BACKLOG_GROUPS = 6;

    /** From here on idle lite topics can expire. */
    public static final int LITE_EXPIRATION = 6;

    /** From here on a ledger allows for late classic retries of messages that were acknowledged. */
    public static final int MARKED_ADOPTIONS = 6;

    /** The highest level this binary can replay. */
    public static final int SUPPORTED = 6;

    private FeatureLevel() {}
}
