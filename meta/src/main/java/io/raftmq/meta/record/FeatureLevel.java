package io.raftmq.meta.record;

/**
 * The levels of what may be written to the logs. The cluster's level rises only when every registered node can replay
 * it, so during a rolling upgrade the new binaries write like the old ones.
 *
 * <p>{@code docs/compatibility.md} lists each level with its release.
 */
public final class FeatureLevel {
    /** The level a cluster begins with. */
    public static final int FIRST = 1;
    /** From here on there are users. */
    public static final int USERS = 2;
    /** From here on the log carries what replicas and their reports are checked by. */
    public static final int INTEGRITY = 3;
    /** From here on timed and half messages record the user who sent them. */
    public static final int OWNERS = 3;

    /** From here on waiting retries are spilled to the stored state. */
    public static final int SPILLED_RETRIES = 3;

    /** From here on the key index stores many hashes in a row. */
    public static final int PACKED_KEYS = 3;

    /** From here on the claims that a batch takes are stored many in a row. */
    public static final int PACKED_CLAIMS = 3;

    /** From here on queue-bound and exclusive groups have dead letters. */
    public static final int OWNER_DEAD_LETTERS = 3;

    /** From here on there are groups of RocketMQ clients, and names may contain a vertical bar. */
    public static final int CLASSIC_GROUPS = 3;

    /** From here on a group without live members can change its protocol or mode. */
    public static final int TAKEOVER = 4;

    /** From here on users can have a signing secret. */
    public static final int SIGNING_SECRETS = 3;

    /** From here on a cluster can be backed up, and topics can be restored. */
    public static final int BACKUP = 3;

    /** From here on a restore pauses deadlines and can replace single partitions, and a recovered cluster keeps its former ids. */
    public static final int LOSSLESS_RESTORE = 4;

    /** From here on users can have the observe grant. */
    public static final int OBSERVERS = 3;

    /** From here on nodes can have named listeners, IPv6 addresses, and a Raft address other than their first. */
    public static final int ADDRESSES = 3;

    /** From here on a cluster can continue from an earlier point of its history, and skip the numbers given out since. */
    public static final int RECOVERY = 3;

    /** From here on a corrupt entry that no replica has can be given up. */
    public static final int LOST_ENTRIES = 4;

    /** From here on partitions count what became of each group's messages. */
    public static final int LEDGERS = 4;

    /** From here on node settings can be overridden, and partition moves queued. */
    public static final int LIVE_CHANGES = 3;

    /** From here on a topic can have its own policy for a full disk. */
    public static final int DISK_FULL_POLICY = 4;

    /** From here on the members of a group can differ in their topics and filters, and tag lists can be long. */
    public static final int MEMBER_SUBSCRIPTIONS = 4;

    /** The highest level this binary can replay. */
    public static final int SUPPORTED = 4;

    private FeatureLevel() {}
}
