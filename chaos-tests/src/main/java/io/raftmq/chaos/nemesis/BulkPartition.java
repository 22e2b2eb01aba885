package io.raftmq.chaos.nemesis;

import io.raftmq.chaos.cluster.NodeReplicas;
import io.raftmq.chaos.cluster.NodeReplicas.Replica;
import io.raftmq.client.SettingsChange;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** One partition with a large log, as faults see and steer it. Who leads is asked of the nodes: the metadata learns it later. */
final class BulkPartition {
    private final Nodes nodes;
    private final Operator operator;
    private final FaultLog log;
    private final TopicPartition where;
    private final String group;

    BulkPartition(Nodes nodes, Operator operator, FaultLog log, TopicPartition where, long topicUid) {
        this.nodes = nodes;
        this.operator = operator;
        this.log = log;
        this.where = where;
        this.group = NodeReplicas.group(topicUid, where.partition());
    }

    int number() {
        return where.partition();
    }

    String group() {
        return group;
    }

    /** Its voters, the leader first, once it has one and no move is in flight. */
    List<Integer> voters() {
        List<Integer> voters = new ArrayList<>();
        nodes.await(group + " has a leader and is not moving", () -> {
            voters.clear();
            described().filter(now -> now.targetReplicas().isEmpty()).ifPresent(now -> voters.addAll(now.replicas()));
            Integer leader = leader();
            if (!voters.remove(leader)) {
                return false;
            }
            voters.add(0, leader);
            return true;
        });
        return List.copyOf(voters);
    }

    /** One of the voters that does not lead. */
    int follower(Random random) {
        List<Integer> voters = voters();
        return voters.get(1 + random.nextInt(voters.size() - 1));
    }

    /** Waits until a node leads it; of two that say so, that of the higher term. */
    int leader() {
        AtomicInteger leader = new AtomicInteger();
        nodes.await(group + " has a leader", () -> {
            long highest = 0;
            for (int node : nodes.up()) {
                long term = replica(node)
                        .filter(Replica::leading)
                        .map(Replica::term)
                        .orElse(0L);
                if (term > highest) {
                    highest = term;
                    leader.set(node);
                }
            }
            return highest > 0;
        });
        return leader.get();
    }

    boolean isLedBy(int node) {
        return replica(node).filter(Replica::leading).isPresent();
    }

    /** Hands leadership to a voter, which only one that has caught up accepts. */
    void transferTo(int node) {
        nodes.await(
                "node " + node + " leads " + group,
                () -> isLedBy(node) || (operator.handOver(where, node) && isLedBy(node)));
    }

    /** Begins a move; a node that has just started is refused as a target until it has registered. */
    void move(List<Integer> voters) {
        nodes.await("the move of " + group + " to " + voters + " is accepted", () -> operator.move(where, voters));
    }

    /** Makes all nodes copy so slowly that a kill meets the copy on a slow machine too. Returns what undoes that. */
    Runnable slowCopies() {
        String rate = "partition.copy.bytes-per-second";
        alter(SettingsChange.setting(Map.of(rate, "2MiB")));
        return () -> alter(SettingsChange.unsetting(Set.of(rate)));
    }

    private void alter(SettingsChange change) {
        nodes.await(change + " is accepted", () -> operator.alter(change));
    }

    void awaitPlaced(List<Integer> voters) {
        nodes.await(group + " has moved to " + voters, () -> operator.placed(where, Set.copyOf(voters)));
    }

    /** Waits for a running replica on another node. One that has departed and is about to be erased does not count. */
    int awaitNewcomer(List<Integer> before) {
        AtomicInteger newcomer = new AtomicInteger();
        nodes.await("another node copies " + group, () -> {
            described().stream()
                    .flatMap(now -> Stream.concat(now.targetReplicas().stream(), now.replicas().stream()))
                    .filter(node -> !before.contains(node) && nodes.up().contains(node) && applied(node) >= 0)
                    .findFirst()
                    .ifPresent(newcomer::set);
            return newcomer.get() > 0;
        });
        return newcomer.get();
    }

    /** The node's applied index; -1 while it has no replica running. */
    long applied(int node) {
        return replica(node).map(Replica::applied).orElse(-1L);
    }

    /** Kills the leader as a fault of its own; the caller starts the node again and ends the fault. */
    FaultLog.Entry killLeader(String during) {
        int leader = leader();
        FaultLog.Entry kill = log.begin(FaultKind.KILL_LEADER, List.of(leader));
        return kill.prove(true, "it led " + group + " " + during).prove(nodes.kill(leader));
    }

    /** The same, as soon as a replica that copies the log or catches up has applied more than it had. */
    FaultLog.Entry killLeaderDuringCopy(int to, long had) {
        long end = applied(leader());
        AtomicLong seen = new AtomicLong();
        nodes.await("node " + to + " runs " + group, () -> seen.updateAndGet(last -> applied(to)) >= 0);
        // A wait of its own, so that the workloads return to their full pace.
        nodes.await(
                "node " + to + " receives entries of " + group,
                () -> seen.get() > had || seen.updateAndGet(last -> applied(to)) > had);
        return killLeader("when node " + to + " had applied " + seen + " of at least " + end + " entries");
    }

    private Optional<Replica> replica(int node) {
        return nodes.replicas(node).flatMap(replicas -> replicas.replica(group));
    }

    private Optional<TopicDescription.Partition> described() {
        return operator.partitions(where.topic()).stream()
                .filter(partition -> partition.partition() == where.partition())
                .findFirst();
    }
}
