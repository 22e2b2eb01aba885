package io.raftmq.chaos.nemesis;

import java.util.List;

/** What replication faults need of the clients: large logs, and word of whether the cluster serves. */
public interface Traffic {
    /**
     * A large message that was acknowledged.
     *
     * @param marker its body is this text repeated, which no other message has
     * @param bytes the size of its body
     */
    record Marked(long offset, String marker, int bytes) {}

    /** The topic with the large logs. */
    String topic();

    /** The MiB that a lagging follower is to miss: more than a replica holds in memory. */
    int lagMib();

    /** Sends so many MiB to a partition of it; returns how many were acknowledged. */
    int append(int partition, int mebibytes);

    /** The messages that a partition's log begins with, in order. */
    List<Marked> preloaded(int partition);

    /** Whether the partition's leader returns the message now, intact. */
    boolean readsBack(int partition, Marked message);

    /** Whether every partition has acknowledged a send since that moment, in {@link System#nanoTime()}. */
    boolean isServedSince(long moment);

    /** Throws a {@link io.raftmq.chaos.cluster.ClusterException} if a healthy majority has not served for too long. */
    void requireLiveness();
}
