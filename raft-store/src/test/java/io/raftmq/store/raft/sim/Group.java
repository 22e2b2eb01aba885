package io.raftmq.store.raft.sim;

import io.raftmq.simulation.Simulation;
import io.raftmq.store.GroupId;
import io.raftmq.store.raft.ReplicaView;
import org.jspecify.annotations.Nullable;

/** One Raft group of a {@link Cluster}, with all that checks it. */
final class Group {
    final GroupId id;
    final Cluster cluster;
    final Ledger ledger;
    final Tap tap;
    final GroupMonitor monitor;
    final Witness witness;
    final StrayRequests strays = new StrayRequests(this);
    /** Told of this group's moments before the cluster is. */
    Moment.Listener moments = Moment.Listener.NONE;

    private boolean watched = Simulation.isActive();

    Group(Cluster cluster, int number) {
        this.id = new GroupId(number, 0);
        this.cluster = cluster;
        this.ledger = new Ledger(this::describe);
        this.tap = new Tap(ledger);
        this.monitor = new GroupMonitor(
                id.toString(),
                peer -> cluster.hasPower(cluster.network.node(peer)),
                this::report,
                (moment, peer) -> at(moment, cluster.network.node(peer)));
        this.witness = new Witness(this);
    }

    void at(Moment moment, char node) {
        moments.at(moment, node);
        cluster.at(moment, node);
    }

    /** Whether private state and the wire are checked, besides the {@link Ledger}. That needs virtual time. */
    boolean isWatched() {
        return watched;
    }

    /** For a history that takes fsynced data away. */
    void stopWatching() {
        watched = false;
    }

    /** Checks the replica on {@code node}; returns it if it runs and is watched. */
    @Nullable
    ReplicaView check(char node) {
        return watched ? monitor.check(cluster.network.peer(node)) : null;
    }

    void checkAll() {
        Topology.NODES.forEach(this::check);
    }

    void report(Invariant invariant, String detail) {
        ledger.report(invariant, detail);
    }

    void note(String step) {
        cluster.trace.note(id, step);
    }

    /** The steps so far, and where each replica stands. */
    String describe() {
        return cluster.network.named(
                "group " + id + ":\n" + cluster.trace.of(id) + (watched ? monitor.describe() : ""));
    }
}
