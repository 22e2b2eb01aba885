package io.raftmq.chaos.nemesis;

import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.history.History;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Carries out replication faults. A strike is a sequence of overlapping faults, in which each step waits for a condition and none
 * for a time. What is drawn is the partition and the roles; which nodes have them follows from who leads at that moment.
 */
public final class ReplicationNemesis {
    /** These leave the other partitions free to move meanwhile. Where a disk is lost, the cluster moves them itself. */
    private static final Set<FaultKind> WITH_MOVES = Set.of(
            FaultKind.KILL_LEADER,
            FaultKind.NODE_DOWN,
            FaultKind.LAGGING_MAJORITY,
            FaultKind.STALE_VOTER,
            FaultKind.MOVE_BACK_DEGRADED,
            FaultKind.DISK_HANG);

    private final Nodes nodes;
    private final FaultLog log;
    private final List<BulkPartition> partitions = new ArrayList<>();
    private final MoveFaults moves;
    private final OutageFaults outages;
    private final StorageFaults storage;

    /** @param history where it records what it does, and by whose clock */
    public ReplicationNemesis(
            ProcessCluster cluster, RaftMqClient client, Traffic traffic, Impairments impairments, History history) {
        Operator operator = new Operator(client, List.of(traffic.topic()), cluster.size());
        nodes = new Nodes(cluster, traffic, impairments);
        log = new FaultLog(history);
        TopicDescription topic = client.admin().describeTopic(traffic.topic()).orElseThrow();
        for (TopicDescription.Partition partition : topic.partitions()) {
            TopicPartition where = new TopicPartition(topic.name(), partition.partition());
            partitions.add(new BulkPartition(nodes, operator, log, where, topic.uid()));
        }
        moves = new MoveFaults(nodes, log);
        outages = new OutageFaults(nodes, operator, traffic, log);
        storage = new StorageFaults(cluster, nodes, traffic, impairments, log);
    }

    /**
     * Strikes, and returns when all nodes are ready and serve. If that fails, all nodes are running when it throws.
     *
     * @param told each fault of the strike, also if it throws
     */
    public void strike(Strike strike, Consumer<Blow> told) {
        try {
            inject(strike.kind(), new Random(strike.salt()));
            nodes.up().forEach(nodes::awaitReady);
            nodes.awaitServed();
        } finally {
            nodes.launchAll();
            log.take(strike.salt()).forEach(told);
        }
    }

    private void inject(FaultKind kind, Random random) {
        List<BulkPartition> drawn = new ArrayList<>(partitions);
        Collections.shuffle(drawn, random);
        if (WITH_MOVES.contains(kind) && nodes.up().size() >= FaultKind.MOVE_BACK.leastNodes()) {
            moves.awayAndBackAround(drawn.subList(1, drawn.size()), random, () -> inject(kind, drawn, random));
        } else {
            inject(kind, drawn, random);
        }
    }

    private void inject(FaultKind kind, List<BulkPartition> drawn, Random random) {
        BulkPartition first = drawn.get(0);
        switch (kind) {
            case KILL_LEADER -> outages.killLeader(first);
            case NODE_DOWN -> outages.nodeDown(first, random);
            case LAGGING_MAJORITY -> outages.laggingMajority(first, random);
            case NODE_LOST -> outages.nodeLost(first, random);
            case MOVE_BACK -> moves.awayAndBack(drawn, random);
            case MOVE_BACK_DEGRADED -> moves.awayAndBackDegraded(first, random);
            case STALE_VOTER -> moves.staleVoter(first, random);
            case DISK_REPLACE -> storage.replaceDisk(first, random);
            case CORRUPT -> storage.corrupt(first, random);
            case DISK_HANG -> storage.hangDisk(first);
            default -> throw new IllegalArgumentException(kind.text() + " is not a replication fault");
        }
    }
}
