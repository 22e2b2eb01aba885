package io.raftmq.chaos.history;

import java.util.List;
import java.util.Set;

/** What a run observed of the nodes themselves, as opposed to what clients were answered. */
public interface HealthEvent extends Event {
    /**
     * The cluster at one moment.
     *
     * @param speed above 0 and at most 1: the share of its usual processor time that the machine gives a process
     * @param healthy nodes that run, with their data and a working disk
     * @param responsive those of them that answered a status request promptly
     */
    record Sampled(
            long nanos,
            double speed,
            Set<Integer> healthy,
            Set<Integer> responsive,
            Set<Integer> metadataVoters,
            List<Placement> partitions)
            implements HealthEvent {}

    /**
     * Where a partition is.
     *
     * @param targets the voters that a move in flight leads to; empty without one
     * @param started nodes that have started their replica; one that quarantined it counts, since that was its own decision
     */
    record Placement(String topic, int partition, Set<Integer> voters, Set<Integer> targets, Set<Integer> started) {}

    /** A node counted replicas whose state hashes differed at the same index. */
    record StateMismatch(long nanos, int node, long count) implements HealthEvent {}

    /** A node quarantined a replica while no file of the cluster was corrupt. */
    record Quarantined(long nanos, int node, String group, String why) implements HealthEvent {}
}
