package io.raftmq.client.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.NodeReport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RoomTest {
    private static final long MIB = 1 << 20;
    private static final long TOTAL = 100_000 * MIB;
    private static final long FREE = 21_100 * MIB;

    @Test
    void aDirectoryOnANodesDiskStaysBelowItsTrimMark() throws IOException {
        StoreRoom room = directory(() -> FREE, TOTAL, FREE - 300 * MIB, Duration.ZERO);
        room.require(100 * MIB);
        assertThatThrownBy(() -> room.await(101 * MIB))
                .hasMessageContainingAll(
                        "needs at least 101.0 MiB", "room for 100.0 MiB below disk.trim.percent of node 2");
    }

    @Test
    void anotherDiskMayBeFilled() throws IOException {
        for (StoreRoom room : List.of(
                directory(() -> FREE, 2 * TOTAL, FREE, Duration.ZERO),
                directory(() -> FREE, TOTAL, 2 * FREE, Duration.ZERO))) {
            room.require(FREE);
            assertThatThrownBy(() -> room.require(FREE + 1)).hasMessageNotContaining("node");
        }
    }

    @Test
    void aRunningBackupWaitsForRoom() throws IOException {
        AtomicInteger looks = new AtomicInteger();
        directory(() -> looks.incrementAndGet() > 2 ? 2 * FREE : FREE, TOTAL, FREE, Duration.ofMinutes(1))
                .await(500 * MIB);
        assertThat(looks).hasValueGreaterThan(2);
    }

    @Test
    void aRestoreNeedsRoomForEveryReplica() throws IOException {
        BackupPartition partition = BackupPartition.newBuilder()
                .addState(BackupChunk.newBuilder().setSize(10 << 20))
                .build();
        RestoreRoom room = new RestoreRoom(Map.of(1, 100 * MIB, 2, 4 * MIB, 3, 5 * MIB));
        List<Integer> nodes = List.of(1, 2, 3);
        room.requireAnyPlacement(topic(partition, 1), nodes);
        assertThatThrownBy(() -> room.requireAnyPlacement(topic(partition, 2), nodes))
                .hasMessageContainingAll("20.0 MiB", "19.0 MiB");
        assertThatThrownBy(() -> room.requireAnyPlacement(topic(partition, 3), nodes))
                .hasMessageContainingAll("node 2", "node 3");
        assertThat(room.toAvoid(partition, nodes, 1)).containsExactly(2, 3);
        room.place(partition, List.of(3));
        assertThatThrownBy(room::requirePlaced).hasMessageContaining("node 3 needs 10.0 MiB and has room for 5.0 MiB");
    }

    private static List<RestorePlan.Target> topic(BackupPartition partition, int replicas) {
        CreateTopicRequest.Builder create = CreateTopicRequest.newBuilder();
        create.getSettingsBuilder().setReplicationFactor(replicas);
        return List.of(new RestorePlan.Target(BackupTopic.getDefaultInstance(), create.build(), List.of(partition)));
    }

    private static StoreRoom directory(StoreRoom.FreeBytes free, long nodeTotal, long nodeFree, Duration timeout)
            throws IOException {
        NodeReport node = NodeReport.newBuilder()
                .setNodeId(2)
                .setDiskTotalBytes(nodeTotal)
                .setDiskFreeBytes(nodeFree)
                .build();
        return StoreRoom.of("/backups", TOTAL, free, List.of(node), id -> 80, timeout);
    }
}
