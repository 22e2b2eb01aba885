package io.raftmq.meta.model;

import io.raftmq.store.PeerAddress;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A broker node.
 *
 * @param id its configured number, from 1
 * @param directories every data directory it ever registered, oldest first; the last is its current one. Never empty
 * @param client where clients connect; {@link Endpoint#UNKNOWN} until it has registered
 * @param http host:port of health, metrics and console; empty if off
 * @param rack where it stands, for placement; empty if not configured
 * @param epoch rises at each registration; 0 = an initial node that has not registered yet
 * @param alive whether it sends heartbeats
 * @param draining whether its replicas are moving away
 * @param maxFeatureLevel the highest feature level its software can replay
 * @param maxReplicas how many partition replicas it can hold; 0 = unlimited, or not recorded (below feature level 3)
 * @param site the name of its site; empty if it has none
 */
public record Node(
        int id,
        List<Directory> directories,
        Endpoint client,
        String http,
        String rack,
        long epoch,
        boolean alive,
        boolean draining,
        int maxFeatureLevel,
        int maxReplicas,
        NodeEndpoints endpoints,
        String site) {
    public Node {
        directories = List.copyOf(directories);
        if (directories.isEmpty()) {
            throw new IllegalArgumentException("node " + id + " has no directory");
        }
    }

    /** A node without a replica limit. */
    public Node(
            int id,
            List<Directory> directories,
            Endpoint client,
            String http,
            String rack,
            long epoch,
            boolean alive,
            boolean draining,
            int maxFeatureLevel) {
        this(id, directories, client, http, rack, epoch, alive, draining, maxFeatureLevel, 0, NodeEndpoints.NONE, "");
    }

    /** The directory it runs on now. */
    public Directory directory() {
        return directories.get(directories.size() - 1);
    }

    /** Where its replicas are now. */
    public PeerAddress peer() {
        return directory().peer();
    }

    /** The incarnation of its current directory. */
    public int incarnation() {
        return peer().incarnation();
    }

    /** The replica that a group places on this node's current directory. */
    public Replica replica() {
        return new Replica(id, peer());
    }

    /** The identity given to one of its directories, past or present. */
    public Optional<Directory> directory(UUID directory) {
        return directories.stream().filter(d -> d.id().equals(directory)).findFirst();
    }

    /** Whether it has registered at least once. */
    public boolean registered() {
        return epoch > 0;
    }

    /** Whether new replicas may be put here: registered and not draining. */
    public boolean takesReplicas() {
        return registered() && !draining;
    }

    public Node withAlive(boolean nowAlive) {
        return changed(copy -> copy.alive = nowAlive);
    }

    public Node withDraining(boolean nowDraining) {
        return changed(copy -> copy.draining = nowDraining);
    }

    public Node withMaxReplicas(int limit) {
        return changed(copy -> copy.maxReplicas = limit);
    }

    public Node withEndpoints(NodeEndpoints other) {
        return changed(copy -> copy.endpoints = other);
    }

    /** Where its Raft transport listens. */
    public Endpoint raft() {
        return endpoints.hasMoved() ? endpoints.movedRaft() : Endpoint.of(peer());
    }

    public Node withSite(String name) {
        return changed(copy -> copy.site = name);
    }

    private Node changed(Consumer<Builder> change) {
        Builder copy = new Builder();
        change.accept(copy);
        return copy.build();
    }

    /** Starts with the values of this record. */
    private final class Builder {
        int id = id();
        List<Directory> directories = directories();
        Endpoint client = client();
        String http = http();
        String rack = rack();
        long epoch = epoch();
        boolean alive = alive();
        boolean draining = draining();
        int maxFeatureLevel = maxFeatureLevel();
        int maxReplicas = maxReplicas();
        NodeEndpoints endpoints = endpoints();
        String site = site();

        Node build() {
            return new Node(
                    id,
                    directories,
                    client,
                    http,
                    rack,
                    epoch,
                    alive,
                    draining,
                    maxFeatureLevel,
                    maxReplicas,
                    endpoints,
                    site);
        }
    }
}
