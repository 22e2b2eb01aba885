package io.raftmq.broker.cluster.identity;

/**
 * How cluster ids descend from each other. A recovery appends a dot and a suffix to the id, so that any node can tell from two ids
 * alone that one has replaced the other. The id of a cluster that was never recovered has no dot.
 */
public final class ClusterLineage {
    /** What the Raft port's handshake takes. */
    public static final int MAX_LENGTH = 255;

    private ClusterLineage() {}

    public static String successor(String id, String suffix) {
        return id + "." + suffix;
    }

    /** Whether one or more recoveries made {@code later} out of {@code earlier}. */
    public static boolean replaces(String later, String earlier) {
        return !earlier.isEmpty() && later.startsWith(earlier + ".");
    }

    /** Whether the two were one cluster, and a recovery has separated them. */
    public static boolean areSeparated(String one, String other) {
        return !one.equals(other) && root(one).equals(root(other));
    }

    public static boolean isRecovered(String id) {
        return !root(id).equals(id);
    }

    private static String root(String id) {
        int dot = id.indexOf('.');
        return dot < 0 ? id : id.substring(0, dot);
    }
}
