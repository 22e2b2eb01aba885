package io.raftmq.broker.replica.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.DiskStatus;
import io.raftmq.client.wire.proto.TrimTarget;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MajorityRuleTest {
    private static final GroupId ID = new GroupId(1, 0);

    private long now;
    private final ClusterDisks disks = new ClusterDisks(1, () -> MetadataImage.EMPTY, () -> now);

    /** Each node asks for an index equal to the bytes it lacks. Nodes beyond the replication factor hold no replica. */
    @ParameterizedTest
    @CsvSource({
        "1, 9, 9",
        "1, 0 9 9, 0",
        "2, 9 0 9, 0",
        "2, 9 5, 5",
        "3, 9 0 0, 0",
        "3, 0 9 5, 5",
        "3, 2 9 5, 5",
        "3, 9 0 0 9 9, 0",
        "4, 9 9 0 0, 0",
        "4, 9 8 7 0, 7",
        "5, 9 9 0 0 0, 0",
        "5, 9 0 3 0 8, 3"
    })
    void onlyWhatAMajorityNeedsIsDeleted(int replicas, String lacking, long expected) {
        report(lacking);
        assertThat(MajorityRule.UNCONSUMED.trimBelow(partition(replicas), disks))
                .isEqualTo(expected);
        assertThat(MajorityRule.CONSUMED.trimBelow(partition(replicas), disks)).isEqualTo(expected);
    }

    @Test
    void aNodeThatFallsSilentNoLongerCounts() {
        report("9 9");
        now += TimeUnit.SECONDS.toNanos(6);
        disks.expire();
        assertThat(MajorityRule.CONSUMED.applies(partition(3), disks)).isFalse();
    }

    private void report(String lacking) {
        int node = 1;
        for (String each : lacking.split(" ", -1)) {
            long bytes = Long.parseLong(each);
            disks.heard(DiskStatus.newBuilder()
                    .setNodeId(node++)
                    .setBytesToFree(bytes)
                    .setBytesToForce(bytes)
                    .addTrims(TrimTarget.newBuilder()
                            .setTopicUid(ID.topicUid())
                            .setConsumedBelow(bytes)
                            .setForcedBelow(bytes))
                    .build());
        }
    }

    private static Partition partition(int replicas) {
        return Partition.placed(
                ID,
                IntStream.rangeClosed(1, replicas)
                        .mapToObj(node -> new Replica(node, new PeerAddress("127.0.0.1", node, 0)))
                        .toList());
    }
}
