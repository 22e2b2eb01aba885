package io.raftmq.store.commitlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log of four segments, two of which are its reserve. Its open segments must not use up the rest. */
class SmallLogTest {
    private static final GroupId BUSY = new GroupId(1, 0);
    private static final GroupId QUIET = new GroupId(2, 0);
    private static final int SEGMENT = 16 << 20;
    private static final int SIZE = 1_000_000;

    private CommitLogOptions options;
    private CommitLog log;

    @BeforeEach
    void fillASegment(@TempDir Path directory) {
        options = CommitLogOptions.of(directory)
                .withSegments(SEGMENT, SEGMENT)
                .withLimits(4L * SEGMENT, 0, 2)
                .withSpareBytes(0);
        log = CommitLog.open(options, new RecordingFaults());
        log.group(QUIET).append(Entries.run(1, 1, 1, 100), true);
        for (int index = 1; index <= 17; index++) {
            log.group(BUSY).append(Entries.run(index, index, 1, SIZE), true);
        }
    }

    /** The relocated entries are none or ten of the busy group's, and the quiet group's only one. */
    @ParameterizedTest
    @ValueSource(ints = {17, 7})
    void trimmedSpaceReturnsAfterARelocation(int firstKept) {
        log.group(BUSY).truncatePrefix(firstKept);
        log.reclaim(0.9);
        log.group(BUSY).truncatePrefix(17);
        log.reclaim(0.9); // closes the cold segment
        log.reclaim(0.9);
        log.close();
        log = CommitLog.open(options, new RecordingFaults());

        assertThat(log.usage().bytesOnDisk()).isLessThan(SEGMENT / 2);
        assertThat(Entries.bytes(log.group(QUIET).read(1))).isEqualTo(Entries.payload(1, 1, 100));
        assertThat(Entries.bytes(log.group(BUSY).read(17))).isEqualTo(Entries.payload(17, 1, SIZE));
    }

    @AfterEach
    void close() {
        log.close();
    }
}
