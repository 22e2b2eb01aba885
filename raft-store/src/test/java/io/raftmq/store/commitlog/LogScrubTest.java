package io.raftmq.store.commitlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.GroupId;
import io.raftmq.store.LogSlice;
import io.raftmq.store.ScrubFinding;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.api.Vote;
import io.raftmq.store.commitlog.index.EntryPlace;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.Sidecar;
import io.raftmq.store.commitlog.write.VoteFile;
import io.raftmq.store.commitlog.write.VoteHeader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two groups in three segments, the last of them open. The test stands in for the peers. */
class LogScrubTest {
    private static final GroupId GROUP = new GroupId(1, 0);
    private static final GroupId OTHER = new GroupId(2, 0);
    private static final int SIZE = 20_000;
    private static final int ENTRIES = 60;

    @TempDir
    Path directory;

    private final List<CorruptEntry> fetched = new ArrayList<>();

    @SuppressWarnings("NullAway.Init")
    private CommitLog log;

    @BeforeEach
    void fill() {
        open();
        for (int index = 1; index <= ENTRIES; index++) {
            log.group(GROUP).append(Entries.run(index, index, 1, SIZE), true);
            log.group(OTHER).append(Entries.run(index, index, 2, SIZE), false);
        }
        log.votes().write(GROUP, 3, "a");
        log.reclaim(0); // waits for the index files
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void anIntactLogHasNoFindings() {
        log.group(OTHER).truncateSuffix(ENTRIES - 2);
        log.group(OTHER).truncatePrefix(20);
        log.reclaim(0.9);
        assertThat(scrub()).isEmpty();
        restart();
        assertThat(scrub()).isEmpty();
    }

    @Test
    void aSegmentOfLargeEntriesIsReadOnce() {
        log.close();
        log = CommitLog.open(
                CommitLogOptions.of(directory.resolve("large"))
                        .withSegments(16 << 20, 1 << 20)
                        .withLimits(Long.MAX_VALUE, 0, 2),
                new RecordingFaults());
        log.group(GROUP).append(Entries.run(1, 10, 1, 600_000), true);
        long[] read = new long[1];
        List<ScrubFinding> findings = new ArrayList<>();

        log.scrub().segment(0, new LogScrub.Pass(bytes -> read[0] += bytes, this::repair, findings::add));

        assertThat(findings).isEmpty();
        assertThat(read[0]).isBetween(6_000_000L, 6_600_000L);
    }

    /** In a sealed segment and in the open one. */
    @ParameterizedTest
    @ValueSource(ints = {5, ENTRIES - 1})
    void aRepairedEntrySurvivesRestartAndReclamation(int index) throws IOException {
        Path segment = segmentOf(index);
        flip(segment, positionOf(index) + 100);

        assertThat(scrub()).singleElement().matches(ScrubFinding::repaired);
        assertThat(fetched).containsExactly(new CorruptEntry(GROUP, index, 1));

        restart();
        assertIntact();
        scrub();
        log.reclaim(0.01);
        assertThat(segment).doesNotExist();
        restart();
        assertIntact();
        assertThat(scrub()).isEmpty();
        assertThat(fetched).hasSize(1);
    }

    @Test
    void theRepairedCopyCanBeRepairedAgain() throws IOException {
        for (int round = 0; round < 2; round++) {
            flip(segmentOf(5), positionOf(5));
            assertThat(scrub()).isNotEmpty().allMatch(ScrubFinding::repaired);
            restart();
            assertIntact();
            scrub();
            log.reclaim(0.01);
        }
        assertThat(fetched).hasSize(2);
    }

    @Test
    void zeroesOverHeadersAndTrailersOfTwoGroups() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segmentOf(5).toFile(), "rw")) {
            file.seek(positionOf(5));
            file.write(new byte[3 * SIZE]);
        }
        assertThat(scrub()).singleElement().matches(ScrubFinding::repaired);
        assertThat(fetched).extracting(CorruptEntry::group).contains(GROUP, OTHER);
        log.reclaim(0.01);
        restart();
        assertIntact();
        assertThat(scrub()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSegmentWithACorruptHeaderOrTrailerIsReplacedWithoutAPeer(boolean header) throws IOException {
        Path segment = segmentOf(1);
        flip(segment, header ? 3 : positionOf(1) + SIZE + 9);
        assertThat(scrub()).singleElement().matches(ScrubFinding::repaired);
        log.reclaim(0.01);
        assertThat(segment).doesNotExist();
        assertThat(fetched).isEmpty();
        restart();
        assertIntact();
    }

    @Test
    void anIndexFileIsRebuiltEachTime() throws IOException {
        Path index = directory.resolve(Sidecar.name(0));
        byte[] intact = Files.readAllBytes(index);
        for (long offset : new long[] {60, intact.length - 1}) {
            flip(index, offset);
            assertThat(scrub()).singleElement().asString().contains("has been rebuilt");
            assertThat(index).hasBinaryContent(intact);
        }
        assertIntact();
    }

    @Test
    void theVoteJournalIsRewritten() throws IOException {
        // Both copies of the only record: a restart would lose the vote.
        flip(directory.resolve(VoteFile.NAME), VoteHeader.BYTES + 30);
        flip(directory.resolve(VoteFile.NAME), VoteHeader.BYTES + 48 + 30);
        assertThat(scrub()).singleElement().asString().contains("vote journal");
        assertThat(scrub()).isEmpty();
        restart();
        assertThat(log.votes().read(GROUP)).isEqualTo(new Vote(3, "a"));
    }

    @Test
    void otherBytesThanThoseStoredAreRefused() throws IOException {
        flip(segmentOf(5), positionOf(5));
        assertThatThrownBy(() -> log.repair().replace(GROUP, Entries.entry(5, 1, new byte[SIZE])))
                .isInstanceOf(IllegalArgumentException.class);
        log.repair().replace(GROUP, Entries.entry(5, 9, new byte[SIZE]));
        assertThatThrownBy(() -> log.group(GROUP).read(5)).isInstanceOf(DamagedEntryException.class);
    }

    @Test
    void aRepairedEntryThatIsTruncatedDoesNotComeBack() throws IOException {
        flip(segmentOf(ENTRIES), positionOf(ENTRIES));
        scrub();
        log.group(GROUP).truncateSuffix(ENTRIES - 1);
        log.group(GROUP).append(List.of(Entries.entry(ENTRIES, 4, "new")), true);
        restart();
        assertThat(log.group(GROUP).read(ENTRIES)).isEqualTo(Entries.entry(ENTRIES, 4, "new"));
    }

    @Test
    void relocationReportsWhatItCannotMoveAndGoesOnAfterTheRepair() throws IOException {
        List<CorruptEntry> reported = new CopyOnWriteArrayList<>();
        log.repair().onCorruption(reported::add);
        Path segment = segmentOf(5);
        flip(segment, positionOf(5));
        log.reclaim(1);
        assertThat(reported).containsOnly(new CorruptEntry(GROUP, 5, 1));
        assertThat(segment).exists();

        repair(reported.get(0));
        log.reclaim(0.01);
        assertThat(segment).doesNotExist();
        assertIntact();
    }

    @Test
    void entriesThatRecoveryFindsCorruptAreRepairable() throws IOException {
        flip(segmentOf(ENTRIES - 1), positionOf(ENTRIES - 1));
        flip(segmentOf(ENTRIES - 3), positionOf(ENTRIES - 3) - RecordHeader.BYTES);
        restart();
        assertThat(log.damaged()).containsOnlyKeys(GROUP);
        assertThat(log.repair().isRepairable(GROUP)).isTrue();
        List<CorruptEntry> reported = new CopyOnWriteArrayList<>();
        log.repair().onCorruption(reported::add);

        log.repair().admit(GROUP);
        log.repair().recheck(GROUP);
        assertThat(reported).extracting(CorruptEntry::index).contains(ENTRIES - 1L, ENTRIES - 3L);
        List.copyOf(reported).forEach(this::repair);
        log.reclaim(0.01);
        restart();
        assertIntact();
    }

    @Test
    void damageOfUnknownOwnerIsNotHiddenByACorruptEntry() throws IOException {
        flip(segmentOf(5), positionOf(5));
        try (RandomAccessFile file = new RandomAccessFile(segmentOf(ENTRIES).toFile(), "rw")) {
            file.seek(positionOf(ENTRIES - 3));
            file.write(new byte[2 * SIZE]);
        }
        Files.delete(directory.resolve(Sidecar.name(0)));
        restart();
        assertThat(log.repair().isRepairable(GROUP)).isFalse();
        log.repair().admit(GROUP);
        assertThat(log.damaged()).containsKey(GROUP);
    }

    private List<ScrubFinding> scrub() {
        List<ScrubFinding> findings = new ArrayList<>();
        LogScrub.Pass pass = new LogScrub.Pass(bytes -> {}, this::repair, findings::add);
        log.scrub().votes(pass);
        for (long start : log.scrub().segments()) {
            log.scrub().segment(start, pass);
        }
        return findings;
    }

    private boolean repair(CorruptEntry entry) {
        fetched.add(entry);
        log.repair()
                .replace(
                        entry.group(),
                        Entries.run(entry.index(), entry.index(), entry.term(), SIZE)
                                .get(0));
        return true;
    }

    private void assertIntact() {
        assertThat(log.damaged()).isEmpty();
        for (int index = 1; index <= ENTRIES; index++) {
            assertThat(Entries.bytes(log.group(GROUP).read(index))).isEqualTo(Entries.payload(index, 1, SIZE));
            assertThat(Entries.bytes(log.group(OTHER).read(index))).isEqualTo(Entries.payload(index, 2, SIZE));
        }
    }

    private void open() {
        log = CommitLog.open(
                CommitLogOptions.of(directory).withSegments(1 << 20, 256 << 10).withLimits(Long.MAX_VALUE, 0, 2),
                new RecordingFaults());
    }

    private void restart() {
        log.close();
        open();
    }

    private Path segmentOf(long index) {
        EntryPlace place = Objects.requireNonNull(log.view(GROUP).index().find(index));
        return directory.resolve(Segment.name(place.segment().start()));
    }

    private long positionOf(long index) {
        try (LogSlice slice = log.group(GROUP).slice(index)) {
            return slice.position();
        }
    }

    private static void flip(Path file, long position) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(position);
            int was = bytes.read();
            bytes.seek(position);
            bytes.write(was ^ 1);
        }
    }
}
