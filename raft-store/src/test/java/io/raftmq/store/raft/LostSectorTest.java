package io.raftmq.store.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.FaultHandler;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.LogRecord;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two groups share a log, and have applied all of it. One sector after another is lost. */
final class LostSectorTest {
    private static final List<GroupId> GROUPS = List.of(new GroupId(7, 0), new GroupId(8, 0));
    private static final PeerAddress SELF = new PeerAddress("127.0.0.1", 1, 0);
    private static final int SECTOR = 512;
    private static final int LAST = 8;
    private static final FaultHandler FAULTS = (what, cause) -> {
        throw new AssertionError(what, cause);
    };

    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 8, 11})
    void onlyTheEntriesInTheSectorAreLost(int sector) throws Exception {
        write();
        try (RandomAccessFile file = new RandomAccessFile(segment().toFile(), "rw")) {
            file.seek((long) sector * SECTOR);
            file.write(new byte[SECTOR]);
        }
        assertThat(giveUp()).isBetween(1, 3);
    }

    @Test
    void aFileThatIsCutOffKeepsItsBeginning() throws Exception {
        write();
        try (RandomAccessFile file = new RandomAccessFile(segment().toFile(), "rw")) {
            file.setLength(8 * SECTOR);
        }
        assertThat(giveUp()).isBetween(1, LAST);
    }

    @Test
    void aSealedSegmentSurvivesTheLossOfItsHeaderAndASector() throws Exception {
        write();
        try (CommitLog log = CommitLog.open(options().commitLog(), FAULTS)) {
            log.newSalvage().put(GROUPS.get(0), List.of(entry(LAST))); // closes the segment
        }
        try (RandomAccessFile file = new RandomAccessFile(segment().toFile(), "rw")) {
            file.write(new byte[2 * SECTOR]);
            file.seek(6 * SECTOR);
            file.write(new byte[SECTOR]);
        }
        assertThat(giveUp()).isBetween(1, 3);
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "3, 3", "8, 9"})
    void anOpenSegmentSurvivesTheLossOfItsFirstSectors(int sectors, int mostLost) throws Exception {
        write();
        try (RandomAccessFile file = new RandomAccessFile(segment().toFile(), "rw")) {
            file.write(new byte[sectors * SECTOR]);
        }
        assertThat(giveUp()).isLessThanOrEqualTo(mostLost);
    }

    @Test
    void aSegmentWithoutAnythingReadableIsKeptUnderAnotherName() throws Exception {
        write();
        try (RandomAccessFile file = new RandomAccessFile(segment().toFile(), "rw")) {
            file.write("x".repeat(64 * SECTOR).getBytes(UTF_8));
        }
        assertThat(giveUp()).isEqualTo(2 * (LAST - 1));
        assertThat(Path.of(segment() + ".corrupt")).exists();
    }

    /** Returns how many entries became tombstones; all others must be as they were written. */
    private int giveUp() {
        for (int attempt = 0; attempt < 2; attempt++) { // the first is interrupted
            try (StoppedStore store = StoppedStore.open(options(), FAULTS)) {
                GROUPS.forEach(id -> assertThat(store.replica(id).lastIndex()).isEqualTo(LAST));
                store.acceptDamage();
                GROUPS.forEach(id -> store.giveUpGaps(id, Set.of(SELF), (out, last) -> {
                    throw new AssertionError("all was applied");
                }));
                if (attempt > 0) {
                    store.finish();
                }
            }
        }
        int lost = 0;
        try (CommitLog log = CommitLog.open(options().commitLog(), FAULTS)) {
            log.group(new GroupId(9, 0)); // one that is created later
            assertThat(log.damaged().keySet()).allMatch(log.repair()::isRepairable);
            for (GroupId id : GROUPS) {
                for (long index = 2; index <= LAST; index++) {
                    LogRecord record = log.group(id).read(index);
                    if (Tombstone.is(record.payload())) {
                        lost++;
                    } else if (index > 2) {
                        assertThat(record).isEqualTo(entry(index));
                    }
                }
            }
        }
        return lost;
    }

    private void write() {
        try (StoppedStore store = StoppedStore.open(options(), FAULTS)) {
            for (GroupId id : GROUPS) {
                store.continueLog(id, 0, 2, List.of(), Set.of(SELF));
                store.state(id).newBatch().commit(LAST, 2);
            }
        }
        try (CommitLog log = CommitLog.open(options().commitLog(), FAULTS)) {
            for (long index = 3; index <= LAST; index++) {
                for (GroupId id : GROUPS) {
                    log.group(id).append(List.of(entry(index)), true);
                }
            }
        }
    }

    private static LogRecord entry(long index) {
        return new LogRecord(
                LogRecord.Kind.DATA,
                index,
                2,
                ByteBuffer.wrap(Long.toString(index).repeat(200).getBytes(UTF_8)));
    }

    private Path segment() {
        return dir.resolve("log/00000000000000000000.log");
    }

    private RaftStoreOptions options() {
        RaftStoreOptions options = RaftStoreOptions.of(dir, "test", SELF);
        return options.withCommitLog(options.commitLog().withSegments(16 << 20, 1 << 20));
    }
}
