package io.raftmq.broker.replica.host;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from starting more replicas than its heap holds. It can have more placed on it: after its heap was reduced, or
 * from a version that had no limit. The others wait, with their data untouched. {@link #admit} is called by one thread.
 */
public final class ReplicaLimit {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLimit.class);

    private final int nodeId;
    private final int limit;
    private volatile Set<GroupId> waiting = Set.of();
    private volatile Optional<String> problem = Optional.empty();

    ReplicaLimit(int nodeId, int limit) {
        this.nodeId = nodeId;
        this.limit = limit;
    }

    /** How many replicas may run. */
    public int limit() {
        return limit;
    }

    /** The replicas that are placed here and are not started because of the limit. */
    public Set<GroupId> waiting() {
        return waiting;
    }

    /** What to tell the operator while replicas wait. */
    public Optional<String> problem() {
        return problem;
    }

    /**
     * Chooses which replicas to start. Small topics come first, so that one oversized topic does not keep the others down; the
     * order is the same on all nodes, so that the replicas they start make majorities.
     *
     * @param missing the replicas to start or to restart
     * @param isRunning a replica that is only restarted needs no more heap
     * @param running how many replicas run
     */
    List<Partition> admit(MetadataImage image, List<Partition> missing, Predicate<GroupId> isRunning, int running) {
        List<Partition> fresh = new ArrayList<>(missing);
        fresh.removeIf(partition -> isRunning.test(partition.id()));
        int free = Math.max(0, limit - running);
        if (fresh.size() <= free) {
            if (problem.isPresent()) {
                LOG.info("node {}: back within its limit of {} replicas", nodeId, limit);
            }
            waiting = Set.of();
            problem = Optional.empty();
            return missing;
        }
        fresh.sort(Comparator.comparingInt(
                        (Partition partition) -> topic(image, partition).partitions())
                .thenComparing(Partition::id));
        Set<GroupId> refused = fresh.stream().skip(free).map(Partition::id).collect(Collectors.toUnmodifiableSet());
        String why = refused.size() + " replicas assigned to this node are not started because its limit is " + limit
                + " replicas; the largest topic among them is "
                + topic(image, fresh.get(fresh.size() - 1)).name()
                + ". Delete a topic, move partitions away, or restart the node with a larger heap or a higher"
                + " node.max-replicas";
        if (problem.isEmpty()) {
            LOG.warn("node {}: {}", nodeId, why);
        }
        waiting = refused;
        problem = Optional.of(why);
        return missing.stream()
                .filter(partition -> !refused.contains(partition.id()))
                .toList();
    }

    private static Topic topic(MetadataImage image, Partition partition) {
        return image.topic(partition.id().topicUid()).orElseThrow();
    }
}
