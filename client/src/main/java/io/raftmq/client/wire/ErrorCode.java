package io.raftmq.client.wire;

/** Why a request failed. The numbers are the wire's. {@link #retry()} says what a client does about it. */
public enum ErrorCode {
    /** An unexpected error occurred in the broker. The client retries; if it persists, check the node's log. */
    INTERNAL(1, Retry.SAME_PLACE),
    /**
     * The frame, its header or its payload violates the wire format. Check that the port is a RaftMQ client port and
     * that no proxy alters the traffic.
     */
    MALFORMED(2, Retry.NEVER),
    /** The broker does not support this API because it is older than the client. Upgrade the broker. */
    UNKNOWN_API(3, Retry.NEVER),
    /** The broker does not support the frame's format version. Use compatible client and broker versions. */
    UNSUPPORTED_VERSION(4, Retry.NEVER),
    /** The frame exceeds the broker's size limit. Send smaller messages or batches. */
    FRAME_TOO_LARGE(5, Retry.NEVER),
    /**
     * Backpressure: a queue or quota is at its limit, and the request had no effect. The client retries after
     * retry_after_ms; if it persists, reduce the load.
     */
    BUSY(6, Retry.AFTER_WAIT),
    /** The node is starting or stopping, or a leader is changing, and the request had no effect. The client retries after a backoff. */
    NOT_READY(7, Retry.AFTER_WAIT),
    /** A field's value is invalid. Correct the field that the error message names. */
    INVALID_ARGUMENT(8, Retry.NEVER),
    /**
     * The operation did not complete in time and may still take effect. The client retries; if it persists, check that
     * a quorum of replicas is healthy.
     */
    TIMED_OUT(9, Retry.SAME_PLACE),
    /**
     * The node is not the partition's leader; the response may name the current one. The request had no effect unless
     * outcome_unknown is set. The client refreshes its route and retries.
     */
    NOT_LEADER(10, Retry.REFRESH_ROUTE),
    /**
     * The metadata group has no leader, or this node does not know it. The request had no effect unless
     * outcome_unknown is set. The client retries; if it persists, check that a quorum of metadata nodes is up.
     */
    NOT_META_LEADER(11, Retry.REFRESH_ROUTE),
    /** The topic does not exist, or was deleted and recreated with a new uid. Check the name, or create the topic. */
    UNKNOWN_TOPIC(12, Retry.REFRESH_ROUTE),
    /** The topic has no partition with that number. Check the partition count with {@code raftmq topic describe}. */
    UNKNOWN_PARTITION(13, Retry.REFRESH_ROUTE),
    /** The consumer group does not exist. Check the name with {@code raftmq group list}. */
    UNKNOWN_GROUP(14, Retry.NEVER),
    /** A topic with that name already exists. Use it, or choose another name. */
    TOPIC_EXISTS(15, Retry.NEVER),
    /** A name is invalid. Choose one that follows the rules in the error message. */
    INVALID_NAME(16, Retry.NEVER),
    /**
     * A message exceeds the topic's max_message_bytes. Send a smaller message, or raise the limit with
     * {@code raftmq topic alter}.
     */
    MESSAGE_TOO_LARGE(17, Retry.NEVER),
    /**
     * A batch's CRC32C does not match: it was corrupted in transit. The client resends it; if it persists, check the
     * network and memory of both hosts.
     */
    CORRUPT_BATCH(18, Retry.SAME_PLACE),
    /**
     * The batch's first sequence number is higher than expected, so an earlier batch is missing. Resend the earlier
     * batches first; the Java producer manages sequence numbers itself.
     */
    SEQUENCE_GAP(19, Retry.NEVER),
    /** A newer producer epoch has taken over this producer id. Stop sending with the old epoch. */
    PRODUCER_FENCED(20, Retry.NEVER),
    /** The partition has expired this producer id because it was idle too long. Start a new producer session. */
    UNKNOWN_PRODUCER(21, Retry.NEVER),
    /**
     * The offset is before the oldest retained message or after the end of the partition. Seek to a valid offset, or
     * reset the group's offset.
     */
    OFFSET_OUT_OF_RANGE(22, Retry.NEVER),
    /**
     * The stored data is corrupt on this replica; it is not served and is being repaired. The client retries; if it
     * persists, run {@code raftmq node scrub} and check the disk. If the message names an object of the tier store, put an intact
     * copy of it back.
     */
    DAMAGED_DATA(23, Retry.AFTER_WAIT),
    /**
     * The disk is nearly full: sends are rejected, reads continue. Free disk space, shorten retention or move
     * partitions to other nodes. Dedupe keys, claims and timers beyond their share of the disk fail without a retry.
     */
    DISK_FULL(24, Retry.AFTER_WAIT),
    /**
     * The consumer no longer holds the message's lease, so the message may be redelivered. Acknowledge sooner, or use
     * a longer lease.
     */
    LEASE_EXPIRED(25, Retry.NEVER),
    /**
     * Members of one consumer group disagree on orderly consumption, have too many different filters, or differ in
     * their subscriptions below feature level 4. Configure them alike, or raise the revision.
     */
    SUBSCRIPTION_CONFLICT(26, Retry.NEVER),
    /**
     * The request's subscription version is older than the partition's. Register with the group again using its
     * current subscription.
     */
    STALE_SUBSCRIPTION(27, Retry.NEVER),
    /** The request's epoch is older than the stored one: another owner has taken over. Stop acting as the owner. */
    FENCED(28, Retry.NEVER),
    /**
     * The cluster cannot place that many replicas, or a named node is unknown. Lower the replica count, add nodes or
     * correct the node ids.
     */
    INVALID_PLACEMENT(29, Retry.NEVER),
    /** No node has that id. Check the ids with {@code raftmq cluster describe}. */
    UNKNOWN_NODE(30, Retry.NEVER),
    /** Another process is running with this node id. Stop it, or give this node a different id. */
    NODE_ID_IN_USE(31, Retry.NEVER),
    /**
     * The required feature level is not enabled, or not every node supports it. Upgrade all nodes, then raise it with
     * {@code raftmq cluster alter --feature-level}.
     */
    FEATURE_LEVEL(32, Retry.NEVER),
    /** The consumer group has another mode or protocol. Stop its members to change that, or use a consumer of its kind. */
    WRONG_GROUP_MODE(33, Retry.NEVER),
    /** The node accepts only TLS connections. Enable TLS in the client. */
    TLS_REQUIRED(34, Retry.NEVER),
    /** A message's delivery time is more than a year ahead. Use an earlier time. */
    DELIVERY_TIME_TOO_FAR(40, Retry.NEVER),
    /** An operator reset the group's offset. Fetch the committed offset again and resume from it. */
    POSITION_RESET(60, Retry.NEVER),
    /** A consumer group with that name already exists. Choose another name, or delete that group first. */
    GROUP_EXISTS(61, Retry.NEVER),
    /**
     * The claim was taken over or has expired, so its token is no longer valid. Stop processing the key, or claim it
     * again.
     */
    CLAIM_LOST(65, Retry.NEVER),
    /**
     * A quota is exhausted, and the request had no effect. The client retries after retry_after_ms; if it persists,
     * reduce the rate or raise the quota. A send also gets this while the group that it names exceeds the topic's backlog limit.
     */
    QUOTA_EXCEEDED(66, Retry.AFTER_WAIT),
    /**
     * A half message's dedupe key belongs to a message that is already stored; the request had no effect. Treat it as
     * a duplicate, or use another key.
     */
    DEDUPE_KEY_TAKEN(67, Retry.NEVER),
    /**
     * The transaction does not exist, belongs to another producer group, or was resolved and has expired. Check the id
     * and the producer group.
     */
    UNKNOWN_TRANSACTION(45, Retry.NEVER),
    /**
     * The transaction was already resolved the opposite way, which is final. Reconcile the local transaction with that
     * outcome.
     */
    TRANSACTION_DECIDED(46, Retry.NEVER),
    /** The response is to a transaction check that a newer check has superseded. Respond to the newer check. */
    STALE_CHECK(47, Retry.NEVER),
    /** The filter expression is invalid. Correct it at the position that the error message gives. */
    BAD_FILTER(70, Retry.NEVER),
    /**
     * A member of the group currently holds the message's lease. Retry after it is acknowledged or the lease expires.
     * An older client's send gets this while an unresolved transaction holds its dedupe key.
     */
    MESSAGE_LEASED(71, Retry.NEVER),
    /**
     * The message is past retention and cannot be recovered. Increase the topic's retention to keep messages longer.
     * A redelivery also gets this for an expired message that the group has not reached yet.
     */
    MESSAGE_GONE(72, Retry.NEVER),
    /**
     * The client has not authenticated, or its user was deleted or has a new password. Connect with valid credentials.
     */
    UNAUTHENTICATED(75, Retry.NEVER),
    /**
     * The user lacks a permission, and the request had no effect. Ask an administrator to grant the permission that
     * the error message names. It also means that the topic's permission does not allow sends.
     */
    FORBIDDEN(76, Retry.NEVER),
    /** The user does not exist. Check the name with {@code raftmq user list}. */
    UNKNOWN_USER(77, Retry.NEVER),
    /**
     * A user with that name already exists. Choose another name, or change the user with {@code raftmq user alter}.
     */
    USER_EXISTS(78, Retry.NEVER);

    /** What a client does about a failure, before it gives up. */
    public enum Retry {
        /** Do not retry: the request would fail again. */
        NEVER,
        /** Retry immediately on the same node. */
        SAME_PLACE,
        /** Refresh the route, trying the leader hint first, then retry. */
        REFRESH_ROUTE,
        /** Retry after retry_after_ms, or after the retry backoff. */
        AFTER_WAIT
    }

    private static final ErrorCode[] BY_ID = new ErrorCode[128];

    static {
        for (ErrorCode code : values()) {
            BY_ID[code.id] = code;
        }
    }

    private final int id;
    private final Retry retry;

    ErrorCode(int id, Retry retry) {
        this.id = id;
        this.retry = retry;
    }

    /** The number on the wire. */
    public int id() {
        return id;
    }

    /** What a client does about it. */
    public Retry retry() {
        return retry;
    }

    /** The code with that number; INTERNAL when this build does not know it. */
    public static ErrorCode of(int id) {
        ErrorCode code = id >= 0 && id < BY_ID.length ? BY_ID[id] : null;
        return code != null ? code : INTERNAL;
    }
}
