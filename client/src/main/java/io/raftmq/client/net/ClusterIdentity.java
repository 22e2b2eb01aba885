package io.raftmq.client.net;

import io.raftmq.client.FailureCode;
import io.raftmq.client.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The one cluster that a client talks to: the first that names itself. Topic ids, producer ids, leases and offsets mean
 * something else in any other. Thread-safe.
 */
final class ClusterIdentity {
    private String id = "";

    /**
     * Checks the cluster id in a node's handshake, and adopts it if it is the first.
     *
     * @param reported empty if the node has not joined a cluster yet
     * @return why the node must not be used, or null
     */
    synchronized @Nullable RequestException check(Endpoint node, String reported) {
        if (reported.isEmpty()) { // it may yet join any cluster, on this very connection
            return RequestException.result(ErrorCode.NOT_READY.id(), node + " has not joined a cluster yet");
        }
        if (id.isEmpty() || id.equals(reported)) {
            id = reported;
            return null;
        }
        return RequestException.local(
                FailureCode.WRONG_CLUSTER,
                node + " belongs to cluster " + reported + ", but this client is connected to cluster " + id
                        + ". Check the address and the node's data directory; if the cluster was replaced on purpose,"
                        + " create a new client");
    }
}
