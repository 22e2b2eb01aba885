package io.raftmq.client.wire;

import java.util.EnumSet;
import java.util.Set;

/** What a frame asks for. The numbers are the wire's and are never used again for something else. */
public enum ApiKey {
    HANDSHAKE(1),
    PING(2),
    METADATA(3),
    AUTHENTICATE(4),
    PRODUCE(10),
    INIT_PRODUCER(11),
    FETCH(12),
    LIST_OFFSETS(13),
    COMMIT_OFFSET(20),
    FETCH_OFFSET(21),
    RESET_OFFSET(22),
    REGISTER_CLASSIC_GROUP(23),
    CLASSIC_QUEUE(24),
    DESCRIBE_CONFIG(27),
    ALTER_CONFIG(28),
    PLAN_REBALANCE(29),
    RECEIVE(30),
    ACK(31),
    CHANGE_INVISIBLE(32),
    CREATE_TOPIC(40),
    ALTER_TOPIC(41),
    DELETE_TOPIC(42),
    REBALANCE(43),
    BACKUP_METADATA(44),
    BACKUP_USERS(45),
    BACKUP_PARTITION(46),
    RESTORE_METADATA(47),
    RESTORE_REPLICA(108),
    RESTORE_SURVEY(208),
    RESTORE_PREPARE(209),
    SUBSCRIBE(50),
    UNSUBSCRIBE(51),
    LIST_GROUPS(52),
    DESCRIBE_GROUP(53),
    DELETE_GROUP(54),
    LIST_CLIENTS(55),
    DESCRIBE_PARTITION(56),
    GROUP_LEDGER(248),
    DELETE_OFFSETS(57),
    LIST_AUDIT(58),
    NODE_STATS(59),
    LIST_REFUSALS(244),
    MOVE_PARTITION(60),
    DRAIN_NODE(61),
    REMOVE_NODE(62),
    TRANSFER_LEADER(63),
    ALTER_CLUSTER(64),
    ALTER_USER(65),
    LIST_USERS(66),
    SCRUB(67),
    NODE_DIAGNOSTICS(68),
    END_TRANSACTION(74),
    CHECK_TRANSACTIONS(75),
    LIST_TRANSACTIONS(76),
    ALTER_GROUP(80),
    CANCEL_TIMER(70),
    LIST_TIMERS(71),
    LIST_DEAD_LETTERS(81),
    RESEND_DEAD_LETTERS(82),
    DELETE_DEAD_LETTERS(83),
    ADD_DEAD_LETTER(72),
    AWAIT_ASSIGNMENT(85),
    ACQUIRE(86),
    PREFER_LEADER(87),
    COPY_GROUP(88),
    COPY_PROGRESS(89),
    CLAIM(90),
    SETTLE_CLAIM(91),
    ALTER_QUOTA(92),
    LIST_QUOTAS(93),
    LIST_PRODUCERS(94),
    CLAIM_BATCH(95),
    FIND_MESSAGES(96),
    TRACE_MESSAGE(97),
    REDELIVER(98),
    INQUIRE(100),
    REGISTER_NODE(101),
    NODE_HEARTBEAT(102),
    REPORT_PARTITIONS(103),
    FORWARD(104),
    GATEWAY(105),
    DISK_STATUS(200),
    ADOPT(240),
    RECOVER(106);

    private static final ApiKey[] BY_ID = new ApiKey[256];

    static {
        for (ApiKey key : values()) {
            BY_ID[key.id] = key;
        }
    }

    /** What the metadata group's leader answers, whichever node is asked. */
    private static final Set<ApiKey> PASSED_ON = EnumSet.of(
            REGISTER_NODE,
            NODE_HEARTBEAT,
            REPORT_PARTITIONS,
            CREATE_TOPIC,
            INIT_PRODUCER,
            ALTER_TOPIC,
            DELETE_TOPIC,
            SUBSCRIBE,
            UNSUBSCRIBE,
            REGISTER_CLASSIC_GROUP,
            LIST_GROUPS,
            DESCRIBE_GROUP,
            ALTER_GROUP,
            DELETE_GROUP,
            MOVE_PARTITION,
            PREFER_LEADER,
            COPY_GROUP,
            ALTER_CONFIG,
            PLAN_REBALANCE,
            REBALANCE,
            BACKUP_METADATA,
            BACKUP_USERS,
            RESTORE_METADATA,
            DRAIN_NODE,
            REMOVE_NODE,
            ALTER_QUOTA,
            LIST_QUOTAS,
            ALTER_USER,
            LIST_USERS,
            ALTER_CLUSTER);

    private static final Set<ApiKey> BETWEEN_NODES = EnumSet.of(
            INQUIRE, REGISTER_NODE, NODE_HEARTBEAT, REPORT_PARTITIONS, FORWARD, GATEWAY, DISK_STATUS, RECOVER);

    private static final Set<ApiKey> FOR_PARTITION_LEADER = EnumSet.of(
            PRODUCE,
            FETCH,
            LIST_OFFSETS,
            COMMIT_OFFSET,
            FETCH_OFFSET,
            RESET_OFFSET,
            CLASSIC_QUEUE,
            RECEIVE,
            ACK,
            CHANGE_INVISIBLE,
            END_TRANSACTION,
            CHECK_TRANSACTIONS,
            LIST_TRANSACTIONS,
            CANCEL_TIMER,
            LIST_TIMERS,
            LIST_DEAD_LETTERS,
            RESEND_DEAD_LETTERS,
            DELETE_DEAD_LETTERS,
            ADD_DEAD_LETTER,
            ADOPT,
            ACQUIRE,
            COPY_PROGRESS,
            BACKUP_PARTITION,
            CLAIM,
            SETTLE_CLAIM,
            CLAIM_BATCH,
            LIST_PRODUCERS,
            DESCRIBE_PARTITION,
            GROUP_LEDGER,
            DELETE_OFFSETS,
            FIND_MESSAGES,
            TRACE_MESSAGE,
            REDELIVER);

    private final int id;

    ApiKey(int id) {
        this.id = id;
    }

    /** The number on the wire. */
    public int id() {
        return id;
    }

    /** Whether a node passes the request on to another one, which may be newer and know more of its fields. */
    public boolean isPassedOn() {
        return PASSED_ON.contains(this);
    }

    /** Whether only the cluster's nodes may send it. */
    public boolean isBetweenNodes() {
        return BETWEEN_NODES.contains(this);
    }

    /** Whether the leader of the partition in the request's {@code topic_uid} and {@code partition} serves it. */
    public boolean isForPartitionLeader() {
        return FOR_PARTITION_LEADER.contains(this);
    }

    /** The api with that number, or null when this build does not know it. */
    public static @org.jspecify.annotations.Nullable ApiKey of(int id) {
        return id >= 0 && id < BY_ID.length ? BY_ID[id] : null;
    }
}
