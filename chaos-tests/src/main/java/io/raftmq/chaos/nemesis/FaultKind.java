package io.raftmq.chaos.nemesis;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** What can be done to a cluster. */
public enum FaultKind {
    /** {@code kill -9} of one node. */
    KILL(Means.PROCESSES, 1, 2_500),
    /** {@code kill -9} of a majority: nothing can be acknowledged until one of them is back. */
    KILL_MAJORITY(Means.PROCESSES, 1, 1_500),
    /** {@code kill -9} of all nodes at once. */
    KILL_ALL(Means.PROCESSES, 1, 500),
    /** SIGSTOP of one node: its connections stay, and it goes on as if no time had passed. */
    PAUSE(Means.PROCESSES, 1, 3_500),
    /** The same of a node that leads a partition, so that it goes on as one that does not know yet that others took over. */
    PAUSE_LEADER(Means.PROCESSES, 1, 3_500),
    /** Nothing passes between a node and its peers; clients still reach it. */
    ISOLATE(Means.NETWORK, 1, 4_000),
    /** Nothing passes between a node and anybody. */
    VANISH(Means.NETWORK, 1, 4_000),
    /** What a node sends does not reach its peers, or what they send does not reach it; the other way is open. */
    ONE_WAY(Means.NETWORK, 1, 4_000),
    /** Two nodes do not hear each other, and both hear all others. */
    BRIDGE(Means.NETWORK, 3, 4_000),
    /** What passes between a node and its peers is late, and partly lost and sent again. */
    SLOW(Means.NETWORK, 1, 4_000),
    /** Leaders are handed over, all partitions at once. */
    TRANSFER(Means.PROCESSES, 1, 1_000),
    /** Every node is stopped in good order and started again, one after the other. */
    ROLLING_RESTART(Means.PROCESSES, 1, 0),
    /** A partition's replica moves to a node that has none of it. */
    MOVE(Means.PROCESSES, 4, 0),
    /** One node loses its power: what it had written and not synced is gone. */
    POWER_CUT(Means.DISKS, 1, 2_500),
    /** All nodes lose their power at once. */
    POWER_CUT_ALL(Means.DISKS, 1, 500),
    /** A node's disk is full, or all but, by what others have written to it. */
    DISK_FULL(Means.DISKS, 1, 8_000),
    /** Every access to a node's disk fails, and the node must end of it. */
    DISK_ERROR(Means.DISKS, 1, 500),
    /** No write to a node's disk returns. */
    DISK_STALL(Means.DISKS, 1, 4_000),
    /** A node's disk takes a few writes a second. */
    DISK_SLOW(Means.THROTTLE, 1, 6_000),
    /** A node is limited to a tenth of a core. */
    CPU_SLOW(Means.CPU, 1, 10_000),
    /** All nodes are limited to a tenth of a core each. */
    CPU_SLOW_ALL(Means.CPU, 1, 10_000),
    /** A node's wall clock is a day ahead, or behind. */
    CLOCK(Means.CLOCKS, 1, 4_000),
    /** Files of a node that was killed are damaged: a bit flipped, a sector overwritten, an end cut off. */
    BIT_FLIP(Means.PROCESSES, 1, 500),
    /** {@code kill -9} of the leader of a large partition. This and all that follow are {@link #replication} faults. */
    KILL_LEADER(Means.PROCESSES, 3, 0),
    /** A node stays down while its replicas miss many MiB, a membership change, or a restart of the others. */
    NODE_DOWN(Means.PROCESSES, 3, 0),
    /** A replica that is far behind forms the majority with one that has just restarted. */
    LAGGING_MAJORITY(Means.PROCESSES, 3, 0),
    /** A node is gone for good, and is drained and removed. */
    NODE_LOST(Means.PROCESSES, 4, 0),
    /** A replica moves away, is erased, and moves back. */
    MOVE_BACK(Means.PROCESSES, 4, 0),
    /** The same while another replica is down. */
    MOVE_BACK_DEGRADED(Means.PROCESSES, 4, 0),
    /** A voter that missed a membership change is needed for the majority. */
    STALE_VOTER(Means.PROCESSES, 4, 0),
    /** A node starts with an empty disk. */
    DISK_REPLACE(Means.PROCESSES, 3, 0),
    /** Two running nodes get a bit flipped in sealed segments, in different entries of one partition. */
    CORRUPT(Means.PROCESSES, 3, 0),
    /** No write to a leader's disk returns until the others have taken over. */
    DISK_HANG(Means.DISKS, 3, 0);

    private final Means means;
    private final int leastNodes;
    private final int longestHoldMillis;

    FaultKind(Means means, int leastNodes, int longestHoldMillis) {
        this.means = means;
        this.leastNodes = leastNodes;
        this.longestHoldMillis = longestHoldMillis;
    }

    /** What it takes besides nodes. */
    public Means means() {
        return means;
    }

    /** Nodes it takes. */
    public int leastNodes() {
        return leastNodes;
    }

    /** How long it is held at most; 0: as long as it takes. */
    public int longestHoldMillis() {
        return longestHoldMillis;
    }

    /** Whether replicas may go out of action by it, as no correct one does by the others. */
    public boolean mayDamage() {
        return switch (this) {
            case BIT_FLIP, DISK_FULL, DISK_ERROR, DISK_STALL, DISK_SLOW -> true;
            default -> false;
        };
    }

    /** Whether it takes large logs and is {@link ReplicationNemesis}'s; a run has only such faults, or none. */
    public boolean isReplication() {
        return compareTo(KILL_LEADER) >= 0;
    }

    /** All that are {@link #isReplication}. */
    public static List<FaultKind> replication() {
        return Arrays.stream(values()).filter(FaultKind::isReplication).toList();
    }

    /** All others. */
    public static List<FaultKind> basic() {
        return Arrays.stream(values()).filter(kind -> !kind.isReplication()).toList();
    }

    /** As users write it: {@code kill-all}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The kind of that {@link #text()}. */
    public static FaultKind of(String text) {
        return Arrays.stream(values())
                .filter(kind -> kind.text().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown fault '" + text + "'; use one of "
                        + Arrays.stream(values()).map(FaultKind::text).toList()));
    }
}
