package io.raftmq.meta.placement;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Moves voters from the standby site to the active one: in a switch, or after a recovery that continued from a standby copy. */
public final class SiteMoves {
    private SiteMoves() {}

    /** Whether the partition's move to the active site has yet to begin. */
    public static boolean isDue(MetadataImage image, Partition partition) {
        return anyInStandbySite(image, partition.goal());
    }

    public static boolean anyInStandbySite(MetadataImage image, List<Replica> replicas) {
        return image.sites().hasStandby() && replicas.stream().anyMatch(replica -> image.isStandby(replica.node()));
    }

    /** How many partitions have a voter, a target or their last known leader in the standby site. */
    public static int left(MetadataImage image) {
        return (int) image.partitions().values().stream()
                .filter(partition -> !partition.isOffline())
                .filter(partition -> isDue(image, partition)
                        || anyInStandbySite(image, partition.replicas())
                        || image.isStandby(partition.leader()))
                .count();
    }

    /**
     * Refuses a switch that could not finish.
     *
     * @param image with the sites already swapped
     */
    public static void check(String refusal, MetadataImage image, NodeReports reports) {
        if (!MetaVoters.activeSiteCanVote(image)) {
            throw invalid(refusal
                    + ": too few of its nodes are alive for the metadata group; start or drain those that are down");
        }
        Placer placer = new Placer(image, reports);
        for (Partition partition : image.partitions().values()) {
            if (!isDue(image, partition)) {
                continue;
            }
            Topic topic = image.topic(partition.id().topicUid()).orElseThrow();
            int factor = topic.config().replicationFactor();
            String what = refusal + ": partition " + partition.id().partition() + " of topic " + topic.name();
            if (topic.isRestoring(partition.id().partition())) {
                throw invalid(what + " is being restored; finish the restore first");
            } else if (!Repair.hasMajority(image, partition)) {
                throw invalid(what + " has no majority; start its nodes first");
            } else if (factor > placer.alive()) {
                throw invalid(what + " needs " + factor + " nodes, and the site has " + placer.alive()
                        + " alive and not draining; add nodes, or lower the topic's replication factor");
            }
            placer.reserveInActiveSite(partition, factor, what + " does not fit");
        }
    }

    /** The partition's voters in the active site, with vacancies if that has too few nodes; empty while it must wait. */
    static Optional<List<Replica>> targets(MetadataImage image, Partition partition, Placer placer) {
        if (!Repair.hasMajority(image, partition)
                || !Repair.isAlive(image, partition.leader())
                || placer.alive() == 0) {
            return Optional.empty();
        }
        int factor =
                image.topic(partition.id().topicUid()).orElseThrow().config().replicationFactor();
        return placer.inActiveSite(partition, Math.min(factor, placer.available()))
                .map(voters -> Stream.concat(
                                voters.stream(),
                                IntStream.range(voters.size(), factor).mapToObj(Replica::vacancy))
                        .toList());
    }

    private static MetaException invalid(String message) {
        return new MetaException(ErrorCode.INVALID_PLACEMENT, message);
    }
}
