package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.format.EntryBuilder;
import io.raftmq.broker.partition.format.TierRecord;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.tier.ArchiveTotals;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.model.tier.DeadChunk;
import io.raftmq.broker.partition.model.tier.EntryRange;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.SpareEntries;
import io.raftmq.store.Tombstone;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The chunk table and the start of the local log. */
class TierTest {
    private final TestPartition p = new TestPartition();
    private final TestTier tier = new TestTier(p);

    private Archive archive() {
        return p.machine.archive();
    }

    private Decision<Boolean> list(long first, long last) {
        return p.leader.tier().decideArchived(tier.chunk(first, last), List.of(), p.now);
    }

    private void produce(int batches) {
        for (int i = 0; i < batches; i++) {
            p.now += 1_000;
            p.produce(2);
        }
    }

    private void expireAll() {
        p.committed(p.leader.decideTrim(new Retention(0, -1, 0), p.now));
    }

    private boolean markDead() {
        return p.committed(p.leader.tier().decideMarkDead(p.now));
    }

    private boolean remove(long through) {
        return p.committed(p.leader.tier().decideRemoveDeleted(through, p.now));
    }

    @Test
    void nothingLocalIsDeletedBeforeItsChunkIsCommitted() {
        produce(3);
        p.waiting(list(1, 2));
        assertThat(p.leader.tier().decideKeepLocal(0, 0, p.now)).isEqualTo(new Decision.Done<>(false));
        p.leaderChange();
        assertThat(tier.keepLocal(0, 0)).isEqualTo(1);

        p.committed(list(1, 2));
        assertThat(p.machine.localRaftIndex()).isEqualTo(1);
        assertThat(tier.keepLocal(0, 0)).isEqualTo(3);
        assertThat(p.machine.logStartOffset()).isZero();
        assertThat(archive().oldestUnarchivedMs()).isEqualTo(p.now);
        assertThat(archive().unarchivedBytes()).isEqualTo(p.machine.retainedBytes() / 3);
    }

    @Test
    void aChunkThatOverlapsOrLeavesAGapIsNotListed() {
        produce(6);
        assertThat(p.now(list(2, 3))).isFalse();
        p.waiting(list(1, 2));
        p.waiting(list(3, 4));
        assertThat(p.now(list(4, 5))).isFalse();
        assertThat(p.now(list(6, 6))).isFalse();
        assertThat(archive().liveChunks(2, 10)).containsExactly(tier.chunk(1, 2), tier.chunk(3, 4));
        assertThat(Archive.of(p.state).chunkOf(4)).isEqualTo(tier.chunk(3, 4));
        assertThat(archive().chunkOf(5)).isNull();
    }

    @Test
    void replayIgnoresRecordsThatDoNotFitTheArchive() {
        produce(4);
        p.committed(list(1, 2));
        p.machine.stopLeading();
        EntryBuilder entry = new EntryBuilder(0, p.now, 0);
        entry.add(new TierRecord.Archived(3, tier.chunk(4, 4), List.of(), 8, 0));
        entry.add(new TierRecord.Archived(2, tier.chunk(2, 3), List.of(), 6, 0));
        entry.add(new TierRecord.KeepLocalFrom(new ArchiveTotals.Boundary(4, 6, 0)));
        entry.add(new TierRecord.DropChunks(1, 2));
        assertThat(p.commit(entry.build(), p.term + 1)).isTrue();
        assertThat(archive().liveChunks(0, 10)).containsExactly(tier.chunk(1, 2));
        assertThat(p.machine.localRaftIndex()).isEqualTo(1);
    }

    @Test
    void isRefusedBelowItsFeatureLevel() {
        p.featureLevel = FeatureLevel.TIER - 1;
        produce(1);
        p.refused(list(1, 1), ErrorCode.FEATURE_LEVEL);
    }

    @Test
    void theStricterLocalLimitApplies() {
        produce(5);
        long each = p.machine.retainedBytes() / 5;
        tier.upload();
        assertThat(tier.keepLocal(-1, -1)).isEqualTo(1);
        assertThat(tier.keepLocal(4_000, 5 * each)).isEqualTo(2);
        assertThat(tier.keepLocal(4_000, 2 * each)).isEqualTo(4);
        assertThat(tier.keepLocal(1_000_000, -1)).isEqualTo(4);
        assertThat(archive().localBytes()).isEqualTo(2 * each);
    }

    @Test
    void anIdlePartitionWritesAndUploadsNothing() {
        produce(1);
        tier.upload();
        tier.keepLocal(0, -1);
        long index = p.index;
        tier.keepLocal(0, -1);
        tier.carryLocal(true);
        tier.carryArchived();
        markDead();
        remove(index);
        assertThat(p.index).isEqualTo(index);
        assertThat(archive().hasUnarchived()).isFalse();
    }

    @Test
    void diskPressureFreesLocalBytesAndNeverTheArchive() {
        produce(4);
        p.waiting(list(1, 2));
        assertThat(p.committed(p.leader.decideTrim(new Retention(-1, -1, 100), p.now))
                        .logStart())
                .isZero();
        assertThat(p.machine.spareEntries()).isEqualTo(new SpareEntries(1, 1, 3));
        p.committed(p.leader.tier().decideFreeLocal(100, p.now));
        assertThat(p.machine.archive().localFrom())
                .as("before the objects are checked")
                .isZero();
        p.leader.tier().confirmStored(p.leader.tier().uncheckedBelow(), false);
        p.committed(p.leader.tier().decideCatchUp(p.now));
        assertThat(p.machine.spareEntries()).isEqualTo(new SpareEntries(3, 3, 3));
        tier.upload();
        assertThat(tier.keepLocal(-1, -1)).as("the pressure has ended").isEqualTo(3);
    }

    @Test
    void uploadsSkipWhatRetentionDeletedWhileTheTierWasOff() {
        for (int round = 0; round < 2; round++) {
            produce(2);
            expireAll();
            produce(1);
            long retained = p.index;
            assertThat(p.machine.localRaftIndex()).isEqualTo(retained);
            assertThat(tier.upload().firstIndex()).isEqualTo(retained);
            assertThat(tier.keepLocal(0, -1)).isEqualTo(retained + 1);
        }
    }

    @Test
    void anExactTrimDropsOnlyWholeChunks() {
        produce(1);
        Chunk first = tier.upload();
        produce(1);
        Chunk second = tier.upload();
        p.committed(p.leader.decideTrimTo(3, Map::of, p.now));
        markDead();
        assertThat(archive().deadChunks(0, 10)).containsExactly(new DeadChunk(first, p.now));
        assertThat(archive().chunkOf(1)).isNull();
        assertThat(archive().listedChunkOf(1)).isEqualTo(first);

        remove(Long.MAX_VALUE);
        assertThat(archive().listedChunkOf(1)).isNull();
        assertThat(archive().liveChunks(0, 10)).containsExactly(second);
        assertThat(archive().archivedBytes()).isEqualTo(second.size());
    }

    @Test
    void manyChunksAreDroppedInSteps() {
        for (int i = 0; i < 1_001; i++) {
            produce(1);
            tier.upload();
        }
        expireAll();
        assertThat(List.of(markDead(), markDead(), remove(p.index), remove(p.index)))
                .containsExactly(true, false, true, false);
        assertThat(p.state.dump().keySet()).noneMatch(key -> key.startsWith("60"));
    }

    @Test
    void aSalvageKeepsLocalWhatALostRecordHadArchived() {
        produce(1);
        Chunk first = tier.upload();
        produce(1);
        TestState salvaged = p.state.copy();
        tier.upload();
        long lost = p.index;
        produce(1);
        tier.upload();
        tier.keepLocal(0, -1);

        PartitionSalvage salvage = new PartitionSalvage(salvaged);
        TestState.Batch batch = salvaged.batch();
        for (long index = lost; index <= p.index; index++) {
            salvage.replay(index, p.term, index == lost ? Tombstone.payload() : p.log.get(index), batch);
        }
        batch.commit();
        Archive after = Archive.of(salvaged);
        assertThat(after.liveChunks(0, 10)).containsExactly(first);
        assertThat(after.localRaftIndex()).isEqualTo(1);
        assertThat(after.nextIndex()).isEqualTo(2);
    }

    @Test
    void aReplacedChunkHasLostEntriesAndLeavesTheTotalsBalanced() {
        p.produce(1);
        p.produce(1);
        Chunk damaged = tier.upload();
        Chunk rebuilt =
                new Chunk(damaged.firstIndex(), damaged.lastIndex(), p.term, 1, "ee".repeat(32), damaged.origin());
        List<EntryRange> lost = List.of(new EntryRange(damaged.lastIndex(), damaged.lastIndex()));
        p.featureLevel = FeatureLevel.TIER;
        assertThat(p.leader.tier().decideReplace(damaged, rebuilt, lost, p.now)).isInstanceOf(Decision.Refused.class);

        p.featureLevel = FeatureLevel.LOST_OBJECTS;
        assertThat(p.committed(p.leader.tier().decideReplace(damaged, rebuilt, lost, p.now)))
                .isTrue();
        assertThat(p.committed(p.leader.tier().decideReplace(damaged, rebuilt, lost, p.now)))
                .isFalse();
        Archive stored = Archive.of(p.state);
        assertThat(stored.liveChunks(0, 10)).containsExactly(rebuilt);
        assertThat(List.of(stored.isLost(damaged.firstIndex()), stored.isLost(damaged.lastIndex())))
                .containsExactly(false, true);

        p.committed(p.leader.decideTrim(new Retention(0, -1, 0), p.now));
        p.committed(p.leader.tier().decideMarkDead(p.now));
        assertThat(archive().archivedBytes()).isZero();
    }
}
