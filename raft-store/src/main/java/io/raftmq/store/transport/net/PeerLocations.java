package io.raftmq.store.transport.net;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * Where to connect to nodes that have moved, and kept their first address as their name. Such a node also tells its location in
 * its hello, because a node that joins must fetch the metadata from it. Thread-safe.
 */
public final class PeerLocations {
    private static final int MAX_ANNOUNCED = 256;

    private final UnaryOperator<NodeAddress> recorded;
    private final CompletableFuture<?> ownNameKnown;
    private final Map<NodeAddress, NodeAddress> announced = new ConcurrentHashMap<>();

    /** @param recorded a node's location by its name, this node's included; the name itself if no move is known. Must not block */
    public PeerLocations(UnaryOperator<NodeAddress> recorded) {
        this(recorded, CompletableFuture.completedFuture(null));
    }

    /** @param ownNameKnown no peer is dialled before it completes: until then, one of them may be this node under its first address */
    public PeerLocations(UnaryOperator<NodeAddress> recorded, CompletableFuture<?> ownNameKnown) {
        this.recorded = recorded;
        this.ownNameKnown = ownNameKnown;
    }

    void whenOwnNameKnown(Runnable dial, Executor executor) {
        var unused = ownNameKnown.thenRunAsync(dial, executor);
    }

    NodeAddress locate(NodeAddress name) {
        NodeAddress location = recorded.apply(name);
        if (location.equals(name)) {
            return announced.getOrDefault(name, name);
        }
        announced.remove(name); // once the moved node is removed, another one may take its first address
        return location;
    }

    /** How a node names itself in a hello: its name and, if it has moved, a space and its location. */
    String introduce(NodeAddress self) {
        NodeAddress location = recorded.apply(self);
        return location.equals(self) ? self.toString() : self + " " + location;
    }

    void announced(NodeAddress name, NodeAddress location) {
        if (location.equals(name) || location.equals(recorded.apply(name))) {
            announced.remove(name);
        } else if (announced.size() < MAX_ANNOUNCED) {
            announced.put(name, location);
        }
    }
}
