package io.raftmq.client.cli.backup;

import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.wire.DiskRoom;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.NodeReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Compares a restore's size with each node's {@link DiskRoom}. The nodes check again with every write. */
final class RestoreRoom {
    /** What an entry takes in a node's log beyond its size in a chunk. */
    private static final int ENTRY_OVERHEAD = 32;

    private static final String ADVICE = ". Add space or nodes, or restore fewer topics or replicas";

    private final Map<Integer, Long> room;
    private final Map<Integer, Long> placed = new TreeMap<>();

    RestoreRoom(Map<Integer, Long> room) {
        this.room = new TreeMap<>(room);
    }

    static RestoreRoom of(BackupCalls cluster) {
        return new RestoreRoom(
                cluster.reports().stream().collect(Collectors.toMap(NodeReport::getNodeId, DiskRoom::of)));
    }

    Map<Integer, Long> byNode() {
        return room;
    }

    /** Refuses what fits under no placement on these nodes. One that does not report is taken to have room. */
    void requireAnyPlacement(List<RestorePlan.Target> topics, List<Integer> nodes) throws IOException {
        long oneCopy = 0;
        long allCopies = 0;
        long onEveryNode = 0;
        for (RestorePlan.Target topic : topics) {
            long bytes =
                    topic.partitions().stream().mapToLong(RestoreRoom::bytes).sum();
            int replicas = topic.create().getSettings().getReplicationFactor();
            oneCopy += bytes;
            allCopies += bytes * replicas;
            onEveryNode += replicas >= nodes.size() ? bytes : 0;
        }
        Map<Integer, Long> certain = new TreeMap<>();
        long usable = 0;
        for (int node : nodes) {
            certain.put(node, onEveryNode);
            usable += Math.min(oneCopy, room.getOrDefault(node, oneCopy));
        }
        require(certain);
        if (usable < allCopies) {
            throw new IOException("the restore does not fit: its replicas need " + Transfer.size(allCopies)
                    + ", and the nodes have room for " + Transfer.size(usable) + " of that below disk.trim.percent"
                    + ADVICE);
        }
    }

    /** The nodes that lack room for the partition. Refuses if too few are left for its replicas. */
    List<Integer> toAvoid(BackupPartition partition, List<Integer> nodes, int replicas) throws IOException {
        List<Integer> lacking = nodes.stream()
                .filter(node -> bytes(partition) > room.getOrDefault(node, Long.MAX_VALUE))
                .toList();
        if (nodes.size() - lacking.size() < replicas) {
            place(partition, lacking);
            requirePlaced();
        }
        return lacking;
    }

    void place(BackupPartition partition, List<Integer> nodes) {
        nodes.forEach(node -> placed.merge(node, bytes(partition), Long::sum));
    }

    void requirePlaced() throws IOException {
        require(placed);
    }

    private void require(Map<Integer, Long> needed) throws IOException {
        List<String> shortfalls = new ArrayList<>();
        needed.forEach((node, bytes) -> {
            long available = room.getOrDefault(node, Long.MAX_VALUE);
            if (bytes > available) {
                shortfalls.add(DiskRoom.shortfall(node, bytes, available));
            }
        });
        if (!shortfalls.isEmpty()) {
            throw new IOException("the restore does not fit: " + String.join("; ", shortfalls) + ADVICE);
        }
    }

    private static long bytes(BackupPartition partition) {
        long bytes = partition.getStateList().stream()
                .mapToLong(BackupChunk::getSize)
                .sum();
        for (BackupChunk chunk : partition.getLogList()) {
            long entries = chunk.getLastIndex() - chunk.getFirstIndex() + 1;
            long needed = Math.min(
                    entries, chunk.getLastIndex() - partition.getPoint().getFirstIndex() + 1);
            bytes += chunk.getSize() * needed / entries + ENTRY_OVERHEAD * needed;
        }
        return bytes;
    }
}
