package io.raftmq.meta.model;

import io.raftmq.store.Corruption;

/** Why a data directory that was once in the cluster cannot return. */
public final class DirectoryRefusals {
    private DirectoryRefusals() {}

    public static String removed(int node) {
        return "node " + node + " was removed from the cluster: to add it again, move its data directory aside";
    }

    public static String unknown(int node) {
        return "the cluster does not know this data directory of node " + node
                + ": check that data.dir is the node's current directory and not a copy. " + Corruption.ADVICE;
    }
}
