package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.partition.state.HeldTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The tier's invariants after every entry of random logs. More seeds: {@code -Draftmq.seeds=N}. */
class TierModelTest {
    private static final long SEED = Long.getLong("chaos.seed", 1);

    @Test
    void everyReferencedEntryIsLocalOrInALiveChunk() {
        for (long seed = SEED; seed < SEED + Integer.getInteger("raftmq.seeds", 2); seed++) {
            TestPartition replica = new TestPartition();
            replica.machine.stopLeading();
            long cut = 0;
            for (RandomPartitionLog.Entry entry : new RandomPartitionLog(new Random(seed), 3_000).entries) {
                replica.index = entry.index() - 1;
                replica.commit(entry.payload(), entry.term());
                String where = "seed " + seed + ", entry " + entry.index();
                assertThat(replica.machine.localRaftIndex())
                        .as(where)
                        .isGreaterThanOrEqualTo(cut)
                        .isEqualTo(Archive.of(replica.state).localRaftIndex())
                        .isEqualTo(replica.machine.spareEntries().pinnedFirst());
                cut = replica.machine.localRaftIndex();
                checkReferences(replica, cut, where);
                checkFigures(replica.machine, where);
            }
        }
    }

    private static void checkReferences(TestPartition replica, long cut, String where) {
        PartitionMachine machine = replica.machine;
        Archive archive = machine.archive();
        List<Long> referenced = new ArrayList<>();
        queue(machine)
                .forEach(batch ->
                        referenced.add(machine.messages().located(batch).raftIndex()));
        HeldTables.of(replica.state).bodies(body -> referenced.add(body.raftIndex()));
        assertThat(referenced)
                .as(where)
                .allMatch(index -> index > archive.archivedTo() ? index >= cut : archive.chunkOf(index) != null)
                .allMatch(index -> index < archive.localFrom() || index >= cut);

        List<Long> held = new ArrayList<>();
        machine.waiting().timers(0, 0, 10_000).forEach(timer -> held.add(timer.heldId()));
        machine.waiting().transactionsFrom(0).forEach(open -> held.add(open.id()));
        assertThat(held)
                .as("held messages are local, " + where)
                .allMatch(id -> machine.messages()
                                .located(QueueEntry.of(machine.waiting().runOf(id)))
                                .raftIndex()
                        >= cut);
    }

    private static void checkFigures(PartitionMachine machine, String where) {
        Archive archive = machine.archive();
        List<Chunk> live = archive.liveChunks(0, 10_000);
        assertThat(archive.liveCount()).as(where).isEqualTo(live.size());
        assertThat(archive.deadCount())
                .as(where)
                .isEqualTo(archive.deadChunks(0, 10_000).size());
        assertThat(archive.archivedBytes())
                .as(where)
                .isEqualTo(live.stream().mapToLong(Chunk::size).sum());
        assertThat(archive.localBytes()).as(where).isBetween(archive.unarchivedBytes(), machine.retainedBytes());
        assertThat(archive.oldestUnarchivedMs())
                .as(where)
                .isEqualTo(queue(machine).stream()
                        .filter(batch -> batch.queuedIndex() > archive.archivedTo())
                        .mapToLong(QueueEntry::storeTimeMs)
                        .findFirst()
                        .orElse(0));
    }

    private static List<QueueEntry> queue(PartitionMachine machine) {
        return machine.messages().scan(machine.logStartOffset(), Integer.MAX_VALUE, 10_000);
    }
}
