package io.raftmq.chaos.nemesis;

import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SettingsChange;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** What an operator sees of the topics and asks of the cluster. Whatever is refused is answered, not thrown. */
final class Operator {
    private final RaftMqClient client;
    private final List<String> topics;
    private final int clusterSize;

    Operator(RaftMqClient client, List<String> topics, int clusterSize) {
        this.client = client;
        this.topics = topics;
        this.clusterSize = clusterSize;
    }

    List<String> topics() {
        return topics;
    }

    int clusterSize() {
        return clusterSize;
    }

    /** The topic's partitions; none if it cannot be described. */
    List<TopicDescription.Partition> partitions(String topic) {
        try {
            return client.admin()
                    .describeTopic(topic)
                    .map(TopicDescription::partitions)
                    .orElse(List.of());
        } catch (RaftMqException unanswered) {
            return List.of();
        }
    }

    /** A partition's replicas. The uid tells its topic from a later one of the same name. */
    record Placement(TopicPartition where, long uid, Set<Integer> replicas) {}

    /** The partitions of all topics that have a replica on the node. Those that cannot be described are left out. */
    List<Placement> placementsOn(int node) {
        List<Placement> found = new ArrayList<>();
        for (String name : answered(client.admin()::listTopics).orElse(List.of())) {
            answered(() -> client.admin().describeTopic(name))
                    .flatMap(topic -> topic)
                    .ifPresent(topic -> topic.partitions().stream()
                            .filter(partition -> partition.replicas().contains(node))
                            .forEach(partition -> found.add(new Placement(
                                    new TopicPartition(name, partition.partition()),
                                    topic.uid(),
                                    Set.copyOf(partition.replicas())))));
        }
        return found;
    }

    /** Whether the topic was deleted since, as workloads do at any time. False if the cluster does not answer. */
    private boolean isDeleted(Placement placement) {
        return answered(() -> client.admin().describeTopic(placement.where().topic()))
                .map(now -> now.isEmpty() || now.get().uid() != placement.uid())
                .orElse(false);
    }

    /** Whether the partition has those replicas again, and the node leads it or may take it over. */
    private boolean canLead(int node, Placement placement) {
        TopicPartition where = placement.where();
        if (!placed(where, placement.replicas())) {
            return false;
        }
        return partitions(where.topic()).stream()
                        .anyMatch(now -> now.partition() == where.partition() && now.leader() == node)
                || handOver(where, node);
    }

    /** Waits until the node has been able to lead each of the partitions that still exist. */
    void awaitLeading(int node, List<Placement> placements, Duration limit) {
        List<Placement> left = new ArrayList<>(placements);
        Deadline.await(
                limit,
                () -> {
                    left.removeIf(placement -> canLead(node, placement) || isDeleted(placement));
                    return left.isEmpty();
                },
                () -> "node " + node + " leads "
                        + left.stream().map(Placement::where).toList());
    }

    private Map<TopicPartition, TopicDescription.Partition> partitionsOf(List<String> names) {
        Map<TopicPartition, TopicDescription.Partition> all = new HashMap<>();
        for (String topic : names) {
            partitions(topic)
                    .forEach(partition -> all.put(new TopicPartition(topic, partition.partition()), partition));
        }
        return all;
    }

    /** Asks for another leader of each partition; answers those for which it was accepted, with the terms before. */
    Map<TopicPartition, Long> handOver() {
        Map<TopicPartition, Long> terms = new HashMap<>();
        partitionsOf(topics).forEach((where, partition) -> {
            List<Integer> others = partition.replicas().stream()
                    .filter(node -> node != partition.leader())
                    .toList();
            if (partition.leader() > 0 && !others.isEmpty()) {
                int to = others.get(partition.partition() % others.size());
                if (handOver(where, to)) {
                    terms.put(where, partition.leaderTerm());
                }
            }
        });
        return terms;
    }

    /** Whether it was accepted that the node is to lead; only a voter that has caught up may. */
    boolean handOver(TopicPartition where, int to) {
        return accepted(() -> client.admin().transferLeader(where, to));
    }

    /** Whether the change was accepted. */
    boolean alter(SettingsChange change) {
        return accepted(() -> client.admin().alterSettings(change));
    }

    /** Whether the move was accepted. */
    boolean move(TopicPartition where, List<Integer> replicas) {
        return accepted(() -> client.admin().movePartition(where, replicas));
    }

    /** Whether it was accepted that the node's replicas move elsewhere. */
    boolean drain(int node) {
        return accepted(() -> client.admin().drainNode(node));
    }

    /** Whether the node is out of the cluster, by this request or an earlier one whose answer was lost. */
    boolean remove(int node) {
        try {
            client.admin().removeNode(node);
            return true;
        } catch (RaftMqException refused) {
            return refused.code() == FailureCode.UNKNOWN_NODE;
        }
    }

    /** Whether the partition is where it was to be, and nothing is under way. */
    boolean placed(TopicPartition where, Set<Integer> replicas) {
        return partitions(where.topic()).stream()
                .anyMatch(now -> now.partition() == where.partition()
                        && now.targetReplicas().isEmpty()
                        && Set.copyOf(now.replicas()).equals(replicas));
    }

    private static <T> Optional<T> answered(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (RaftMqException unanswered) {
            return Optional.empty();
        }
    }

    private static boolean accepted(Runnable request) {
        try {
            request.run();
            return true;
        } catch (RaftMqException refused) {
            return false;
        }
    }
}
