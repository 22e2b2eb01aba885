package io.raftmq.broker.replica.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.client.wire.proto.DiskLevel;
import io.raftmq.client.wire.proto.DiskStatus;
import io.raftmq.client.wire.proto.FlushMode;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.TopicConfig;
import io.raftmq.store.GroupId;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Node 1 catches up, just below its trim threshold. If node 2 is short of space, the two would be a majority that deletes early. */
class FollowerPauseTest {
    private static final long GIB = 1 << 30;
    private static final GroupId ID = new GroupId(1, 0);
    private static final MetadataImage IMAGE = image();

    private final ClusterDisks disks = new ClusterDisks(1, () -> IMAGE, () -> 0);
    private Supplier<MetadataImage> image = () -> IMAGE;
    private final FollowerPause pause =
            new FollowerPause(StandbyDiskTest.disk(82), disks, () -> image.get(), id -> true, () -> 0);

    @Test
    void aCatchUpPausesAsSoonAsAPeerIsShortAndResumesAfterwards() {
        report(1, 0);
        report(2, 0);
        pause.review();
        assertThat(pause.admits(ID, 2 * GIB, true)).isTrue();

        report(2, GIB);
        assertThat(pause.admits(ID, 2 * GIB, false))
                .as("a quorum may need new entries")
                .isTrue();
        assertThat(pause.admits(ID, 2 * GIB, true)).as("before the next review").isFalse();
        pause.review();
        assertThat(pause.paused()).containsExactly(ID);

        report(2, 0);
        pause.review();
        assertThat(pause.paused()).isEmpty();
        assertThat(pause.admits(ID, 2 * GIB, true)).isTrue();
    }

    @Test
    void aReviewOfOlderFactsKeepsAPauseThatBeganMeanwhile() {
        report(1, 0);
        image = () -> {
            image = () -> IMAGE;
            report(2, GIB);
            assertThat(pause.admits(ID, 2 * GIB, true)).isFalse();
            return MetadataImage.EMPTY;
        };
        pause.review();
        assertThat(pause.paused()).containsExactly(ID);
    }

    private void report(int node, long bytesToFree) {
        disks.heard(DiskStatus.newBuilder()
                .setNodeId(node)
                .setSequence(disks.of(node).status().getSequence() + 1)
                .setLevel(bytesToFree > 0 ? DiskLevel.DISK_SHORT : DiskLevel.DISK_AMPLE)
                .setBytesToFree(bytesToFree)
                .build());
    }

    private static MetadataImage image() {
        List<Node> nodes =
                Stream.of(1, 2, 3).map(id -> StandbyDiskTest.node(id, "")).toList();
        TopicConfig config = new TopicConfig(
                3,
                3_600_000,
                TopicConfig.UNLIMITED,
                FlushMode.SYNC,
                TopicConfig.DEFAULT_MAX_MESSAGE_BYTES,
                TopicConfig.DEFAULT_DEDUPE_WINDOW_MS);
        MetadataImage none = MetadataImage.EMPTY;
        return new MetadataImage(
                none.cluster(),
                none.nodes().with(1, nodes.get(0)).with(2, nodes.get(1)).with(3, nodes.get(2)),
                none.incarnations(),
                none.topics().with(1L, new Topic(1, "orders", 1, config, ByteString.EMPTY, 1)),
                none.topicUids(),
                none.partitions()
                        .with(
                                ID,
                                Partition.placed(
                                        ID, nodes.stream().map(Node::replica).toList())),
                none.groups(),
                none.assignments(),
                none.groupSettings(),
                none.quotas(),
                none.users());
    }
}
