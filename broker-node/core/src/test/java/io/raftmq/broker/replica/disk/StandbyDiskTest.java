package io.raftmq.broker.replica.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.meta.model.Directory;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Sites;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.StoreStats;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StandbyDiskTest {
    private static final long GIB = 1 << 30;
    private static final GroupId ID = new GroupId(1, 0);
    private static final Node ACTIVE = node(1, "a");
    private static final Node STANDBY = node(2, "b");
    private static final Partition PARTITION =
            Partition.placed(ID, List.of(ACTIVE.replica())).withStandbys(List.of(STANDBY.replica()));

    @Test
    void aboveTheTrimThresholdOnlyACompleteCopyContinuesAndOnlyUpToTheReserve() {
        assertThat(shortStandby(false).admits(ID, 1, true)).isFalse();
        assertThat(shortStandby(true).admits(ID, 1, true)).isTrue();
        assertThat(shortStandby(true).admits(ID, 13 * GIB, true)).isFalse();
    }

    @Test
    void aStandbyCannotAskForLocalCopiesOfTheArchiveToBeFreed() {
        assertThat(TierPressure.mayAsk(ACTIVE.id(), PARTITION, image())).isTrue();
        assertThat(TierPressure.mayAsk(STANDBY.id(), PARTITION, image())).isFalse();
    }

    static DiskWatch disk(long usedGib) {
        DiskWatch disk = new DiskWatch(
                new DiskWatch.DiskSpace() {
                    @Override
                    public long totalBytes() {
                        return 100 * GIB;
                    }

                    @Override
                    public long usableBytes() {
                        return (100 - usedGib) * GIB;
                    }
                },
                new BrokerConfig.Storage(GIB, -1, 4 * GIB, true, 85, 92),
                () -> new StoreStats(1, 1, 0, usedGib * GIB, usedGib * GIB, 0, (100 - usedGib - 2) * GIB, 0, 0, 0, 0),
                () -> 0,
                () -> 0);
        disk.look();
        return disk;
    }

    private static FollowerPause shortStandby(boolean complete) {
        ClusterDisks disks = new ClusterDisks(STANDBY.id(), StandbyDiskTest::image, () -> 0);
        return new FollowerPause(disk(86), disks, StandbyDiskTest::image, id -> complete, () -> 0);
    }

    static Node node(int id, String site) {
        Directory directory = new Directory(new UUID(0, id), new PeerAddress("127.0.0.1", id, 0));
        return new Node(id, List.of(directory), Endpoint.UNKNOWN, "", "", 1, true, false, 4).withSite(site);
    }

    private static MetadataImage image() {
        MetadataImage none = MetadataImage.EMPTY;
        return new MetadataImage(
                none.cluster().withSites(new Sites("a", "b", false)),
                none.nodes().with(1, ACTIVE).with(2, STANDBY),
                none.incarnations(),
                none.topics(),
                none.topicUids(),
                none.partitions().with(ID, PARTITION),
                none.groups(),
                none.assignments(),
                none.groupSettings(),
                none.quotas(),
                none.users());
    }
}
