package io.raftmq.chaos.nemesis;

import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.machine.NodeDisk;
import io.raftmq.chaos.machine.StuckWrite;
import io.raftmq.chaos.nemesis.Traffic.Marked;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Disks that are replaced, corrupt old entries silently, or hang. */
final class StorageFaults {
    /** Messages so far apart are never in one entry. */
    private static final int APART = 16;

    private final ProcessCluster cluster;
    private final Nodes nodes;
    private final Traffic traffic;
    private final Impairments impairments;
    private final FaultLog log;

    StorageFaults(ProcessCluster cluster, Nodes nodes, Traffic traffic, Impairments impairments, FaultLog log) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.traffic = traffic;
        this.impairments = impairments;
        this.log = log;
    }

    /** A follower's node starts with an empty disk, and the leader is killed while it fills it. */
    void replaceDisk(BulkPartition partition, Random random) {
        replaceDisk(partition, partition.follower(random));
    }

    private void replaceDisk(BulkPartition partition, int node) {
        FaultLog.Entry replacement = log.begin(FaultKind.DISK_REPLACE, List.of(node));
        replacement.prove(nodes.kill(node)).prove(nodes.wipe(node));
        nodes.launch(node);
        FaultLog.Entry kill = partition.killLeaderDuringCopy(node, 0);
        nodes.launch(kill.node());
        nodes.awaitServed();
        kill.end();
        nodes.awaitRefilled(node);
        replacement.prove(true, "it was rebuilt from the other replicas").end();
    }

    /**
     * Two running replicas get a bit flipped in different old entries, and the third one's disk is replaced: no copy of the log is
     * intact, but each entry is somewhere. Over when each of the two, as the leader, has returned the message it had lost.
     */
    void corrupt(BulkPartition partition, Random random) {
        List<Integer> voters = new ArrayList<>(partition.voters());
        int third = voters.remove(1 + random.nextInt(voters.size() - 1));
        FaultLog.Entry fault = log.begin(FaultKind.CORRUPT, voters);
        impairments.corruption(true);
        List<Marked> candidates = candidates(partition, random);
        Map<Integer, Marked> corrupted = new HashMap<>();
        for (int node : voters) {
            SealedSegments segments =
                    new SealedSegments(cluster.layout().node(node).data());
            List<String> flipped = List.of();
            for (Iterator<Marked> untouched = candidates.iterator(); flipped.isEmpty() && untouched.hasNext(); ) {
                Marked message = untouched.next();
                flipped = segments.corrupt(message);
                if (!flipped.isEmpty()) {
                    untouched.remove();
                    corrupted.put(node, message);
                }
            }
            fault.prove(!flipped.isEmpty(), "node " + node + ", " + partition.group() + ": bit flipped in " + flipped);
        }
        replaceDisk(partition, third);
        corrupted.forEach((node, message) -> awaitRepaired(partition, node, message));
        nodes.await("no replica is quarantined", () -> cluster.quarantined().isEmpty());
        impairments.corruption(false);
        fault.prove(true, "both have returned their messages as leaders since").end();
    }

    /** From the first half of the log, which is sealed unless a relocation has just moved it. */
    private List<Marked> candidates(BulkPartition partition, Random random) {
        List<Marked> preloaded = traffic.preloaded(partition.number());
        List<Marked> candidates = new ArrayList<>();
        for (int i = random.nextInt(APART); i < preloaded.size() / 2; i += APART) {
            candidates.add(preloaded.get(i));
        }
        Collections.shuffle(candidates, random);
        return candidates;
    }

    private void awaitRepaired(BulkPartition partition, int node, Marked message) {
        nodes.await("node " + node + " returns offset " + message.offset() + " of " + partition.group(), () -> {
            partition.transferTo(node);
            return traffic.readsBack(partition.number(), message) && partition.isLedBy(node);
        });
    }

    /**
     * The leader's disk hangs until another node leads and all partitions serve, and goes on hanging while that leader is killed,
     * restarts and serves again.
     */
    void hangDisk(BulkPartition partition) {
        int node = partition.leader();
        NodeDisk disk = cluster.disk(node);
        FaultLog.Entry hang = log.begin(FaultKind.DISK_HANG, List.of(node));
        impairments.impair(node);
        disk.freeze();
        StuckWrite beside = StuckWrite.begin(disk.directory());
        try {
            nodes.awaitServed();
            nodes.await(
                    "node " + node + " transfers leadership of " + partition.group(), () -> partition.leader() != node);
            FaultLog.Entry kill = partition.killLeader("while the disk of node " + node + " hung");
            nodes.launch(kill.node());
            nodes.awaitServed();
            kill.end();
            hang.prove(
                    !beside.returned(),
                    "it led " + partition.group() + "; a probe write blocked until the fault ended");
        } finally {
            disk.thaw();
            impairments.restore(node);
        }
        hang.prove(beside.returns(), "the write returned after it").end();
    }
}
