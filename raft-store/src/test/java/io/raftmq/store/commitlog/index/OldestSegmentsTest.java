package io.raftmq.store.commitlog.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import io.raftmq.store.SpareEntries;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.Entries;
import io.raftmq.store.commitlog.RecordingFaults;
import io.raftmq.store.commitlog.SimulatedDisk;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.write.InlineThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Space comes back when groups let go of what the log says that its oldest segments hold of them. */
final class OldestSegmentsTest {
    private static final int SEGMENT = 64 << 10;
    private static final GroupId OLD = new GroupId(1, 0);
    private static final GroupId IDLE = new GroupId(1, 1);
    private static final GroupId NEW = new GroupId(1, 2);
    private static final SpareEntries ALL_BUT_THE_NEWEST = new SpareEntries(1, 1, 200);
    private static final SpareEntries ONE_THAT_MUST_STAY = new SpareEntries(1, 1, 1);

    private static final Map<GroupId, SpareEntries> SPARE =
            Map.of(OLD, ALL_BUT_THE_NEWEST, IDLE, ONE_THAT_MUST_STAY, NEW, ALL_BUT_THE_NEWEST);

    private CommitLog log;

    @BeforeEach
    void fill() throws IOException {
        CommitLogOptions options = CommitLogOptions.of(Path.of("simulated"))
                .withSegments(SEGMENT, 4 << 10)
                .withLimits(1_000L * SEGMENT, 0, 2)
                .withRelocateShare(0);
        log = CommitLog.open(
                options,
                new SimulatedDisk(new Random(1)),
                new Random(2)::nextLong,
                new InlineThreads(),
                new RecordingFaults());
        log.group(IDLE).append(Entries.run(1, 1, 1, 1000), true);
        log.group(OLD).append(Entries.run(1, 200, 1, 1000), true);
        log.group(NEW).append(Entries.run(1, 200, 1, 1000), true);
    }

    @AfterEach
    void close() {
        log.close();
    }

    private long endOfOld(Map<GroupId, SpareEntries> spare, long bytes) {
        return log.endsOfOldest(spare, bytes).getOrDefault(OLD, 0L);
    }

    @Test
    void theOldestIsNamedByWholeSegments() {
        long one = endOfOld(SPARE, 1);
        assertThat(one).isBetween(50L, 65L);
        assertThat(endOfOld(SPARE, 1)).as("asked again").isEqualTo(one);
        assertThat(endOfOld(SPARE, SEGMENT)).isBetween(2 * one - 2, 2 * one + 2);
        assertThat(log.endsOfOldest(SPARE, 1)).doesNotContainKey(NEW).containsEntry(IDLE, 1L);
    }

    @Test
    void nothingGoesThatMustStayOrMayBeWrittenTo() {
        Map<GroupId, Long> all = log.endsOfOldest(SPARE, Long.MAX_VALUE);
        assertThat(all).containsEntry(OLD, 200L).containsEntry(IDLE, 1L);
        assertThat(all.get(NEW)).isBetween(140L, 199L);
        assertThat(log.endsOfOldest(Map.of(OLD, SpareEntries.NONE), Long.MAX_VALUE))
                .containsOnly(Map.entry(OLD, 0L));
    }

    @Test
    void whatIsPinnedGivesNothingBackSoOthersGo() {
        SpareEntries pinned = new SpareEntries(1, 200, 200);
        Map<GroupId, Long> ends = log.endsOfOldest(Map.of(OLD, pinned, NEW, ALL_BUT_THE_NEWEST), SEGMENT / 2);
        assertThat(ends.get(NEW)).isGreaterThan(30);
    }

    @Test
    void whatIsNotNeededAnyMoreCountsUntilTheLogIsCut() {
        SpareEntries trimmed = new SpareEntries(150, 150, 200);
        assertThat(endOfOld(Map.of(OLD, trimmed), 1)).isEqualTo(endOfOld(SPARE, 1));
        long end = endOfOld(SPARE, 1);
        log.group(OLD).truncatePrefix(end);
        assertThat(endOfOld(SPARE, 1)).isGreaterThan(end);
    }

    @Test
    void lettingGoOfItGivesTheSegmentsBack() {
        int before = log.usage().segments();
        log.group(OLD).truncatePrefix(endOfOld(SPARE, 1));
        log.group(IDLE).append(Entries.run(2, 2, 1, 1000), true);
        log.group(IDLE).truncatePrefix(2);
        log.reclaim(0);
        assertThat(log.usage().segments()).isEqualTo(before - 1);
    }
}
