package io.raftmq.meta.model;

import java.util.Map;

/**
 * The addresses of a node that are recorded from feature level 3 on.
 *
 * @param movedRaft where its Raft transport listens if the node has moved, otherwise {@link Endpoint#UNKNOWN}. Its replicas keep
 *     their peer address as their name
 * @param listeners the advertised address of each named listener
 */
public record NodeEndpoints(Endpoint movedRaft, Map<String, Endpoint> listeners) {
    public static final NodeEndpoints NONE = new NodeEndpoints(Endpoint.UNKNOWN, Map.of());

    public NodeEndpoints {
        listeners = Map.copyOf(listeners);
    }

    public boolean hasMoved() {
        return !movedRaft.equals(Endpoint.UNKNOWN);
    }
}
