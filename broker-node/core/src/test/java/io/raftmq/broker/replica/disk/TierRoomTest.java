package io.raftmq.broker.replica.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.client.wire.proto.DiskLevel;
import io.raftmq.client.wire.proto.DiskStatus;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TierRoomTest {
    private static final long CAPACITY = 1_000;

    private final TierRoom room = new TierRoom(10);

    private static DiskWatch.Reading disk(long headroom, long reclaimable) {
        long toFree = Math.max(0, -headroom - reclaimable);
        return new DiskWatch.Reading(0, DiskLevel.DISK_AMPLE, headroom, reclaimable, 0, toFree, toFree, 0);
    }

    @Test
    void archivedBytesAreFreedBeforeTheNodeIsShort() {
        assertThat(room.toFree(disk(100, 0), CAPACITY)).isZero();
        assertThat(room.toFree(disk(60, 15), CAPACITY)).isEqualTo(40);
        assertThat(room.toFree(disk(29, 0), CAPACITY)).isEqualTo(Long.MAX_VALUE);
        assertThat(new TierRoom(125).toFree(disk(325, 0), CAPACITY)).isEqualTo(50);
    }

    @Test
    void otherTopicsLoseNoUnconsumedMessagesForTheTierAndConsumedOnesOnlyLater() {
        DiskWatch.Reading first = room.forOthers(disk(-50, 0), 40, 0, 0);
        DiskWatch.Reading later = room.forOthers(disk(-50, 0), 40, 0, TierRoom.SETTLE_NANOS + 1);

        assertThat(List.of(first.toFree(), first.toForce())).containsExactly(10L, 10L);
        assertThat(List.of(later.toFree(), later.toForce())).containsExactly(50L, 10L);
    }

    @Test
    void trimmedBytesCountUntilTheirSpaceHasHadTimeToReturn() {
        room.forOthers(disk(-50, 0), 80, 0, 0);

        assertThat(room.forOthers(disk(-50, 0), 0, 0, 1).toForce()).isZero();
        assertThat(room.forOthers(disk(-50, 0), 0, 0, TierRoom.SETTLE_NANOS + 1).toForce())
                .isEqualTo(50);
    }

    @Test
    void sendsDrawOnTheRoomAndThenOnTheirPartitionsShare() {
        ClusterDisks.Entry node = ClusterDisks.Entry.of(
                DiskStatus.newBuilder()
                        .setTierSendBytes(TierRoom.forSends(90, CAPACITY))
                        .setTierShareBytes(TierRoom.share(CAPACITY, 3))
                        .build(),
                0);

        assertThat(node.needsUpload(500, 15)).isFalse();
        assertThat(node.admitsTiered(500, 15)).isTrue();
        assertThat(node.admitsTiered(10, 15)).isFalse();
        assertThat(node.admitsTiered(9, 15)).isTrue();
        assertThat(node.needsUpload(6, 15)).isTrue();
        assertThat(node.needsUpload(5, 15)).isFalse();
        assertThat(new ClusterDisks(1, () -> MetadataImage.EMPTY, () -> 0).of(2).admitsTiered(500, 15))
                .as("a node without a report")
                .isTrue();
    }

    @Test
    void aCopyNeedsRoomForTheLocalLogAndTheIndexOfTheWholeHistory() {
        GroupId tiered = new GroupId(1, 0);
        GroupId plain = new GroupId(2, 0);

        assertThat(DiskPressure.withState(
                        Map.of(tiered, 1_000L, plain, 1_000_000L), Map.of(tiered, 6_999_000L), 1_001_000, 1_000_000))
                .isEqualTo(Map.of(tiered, 876_000L, plain, 1_125_000L));
    }

    @Test
    void theIndexDisplacesOnlyConsumedMessagesAndThenStopsItsOwnTopic() {
        DiskWatch.Reading others = room.forOthers(disk(-25, 0), 0, TierRoom.indexPeak(20, CAPACITY), 0);
        assertThat(List.of(others.toFree(), others.toForce())).containsExactly(25L, 0L);

        assertThat(TierRoom.isIndexFull(disk(-25, 0), 500, CAPACITY)).isFalse();
        assertThat(TierRoom.isIndexFull(disk(-31, 0), 500, CAPACITY)).isTrue();
        assertThat(TierRoom.isIndexFull(disk(-50, 0), 20, CAPACITY))
                .as("a small index")
                .isFalse();
    }
}
