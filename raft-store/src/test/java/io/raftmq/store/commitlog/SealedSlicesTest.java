package io.raftmq.store.commitlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.GroupId;
import io.raftmq.store.LogSlice;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.Sidecar;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large entries of a sealed segment, whose places only its sidecar has. */
final class SealedSlicesTest {

    private static final GroupId GROUP = new GroupId(1, 0);

    /** Two fit a segment. */
    private static final int SIZE = 400_000;

    @TempDir
    Path directory;

    private CommitLog log;
    private long secondLiesAt;

    @BeforeEach
    void aLogThatHasCheckedNothing() {
        CommitLogOptions options =
                CommitLogOptions.of(directory).withSegments(1 << 20, 256 << 10).withLimits(Long.MAX_VALUE, 0, 2);
        log = CommitLog.open(options, new RecordingFaults());
        for (int index = 1; index <= 10; index++) {
            log.group(GROUP).append(Entries.run(index, index, 1, SIZE), true);
        }
        secondLiesAt = positionOf(2);
        log.close();
        log = CommitLog.open(options, new RecordingFaults());
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void theFirstReaderChecksToTheLastByte() throws IOException {
        flip(secondLiesAt + SIZE - 1);

        assertThatThrownBy(() -> positionOf(2)).isInstanceOf(DamagedEntryException.class);
    }

    /** What happens to them in these seconds, the batch's own CRC tells its consumer. */
    @Test
    void theNextDoesNotReadTheBytesAgain() throws IOException {
        positionOf(2);
        flip(secondLiesAt);

        assertThat(positionOf(2)).isEqualTo(secondLiesAt);
    }

    @Test
    void aSidecarThatPointsToAnotherCheckedEntryIsNotBelieved() throws IOException {
        positionOf(1);
        try (RandomAccessFile sidecar = open(Sidecar.name(0))) {
            sidecar.seek(sidecar.length() - 2 * Long.BYTES);
            sidecar.writeLong(sidecar.readLong());
        }

        assertThat(positionOf(2)).isEqualTo(secondLiesAt);
    }

    @Test
    void loadingWhatWasCutOffFails() throws IOException {
        positionOf(2);
        try (LogSlice slice = log.group(GROUP).slice(2);
                RandomAccessFile segment = open(Segment.name(0))) {
            slice.load(0, SIZE);
            segment.setLength(secondLiesAt + SIZE - 1);

            assertThatThrownBy(() -> slice.load(0, SIZE)).isInstanceOf(EOFException.class);
        }
    }

    private long positionOf(long index) {
        try (LogSlice slice = log.group(GROUP).slice(index)) {
            return slice.position();
        }
    }

    private void flip(long position) throws IOException {
        try (RandomAccessFile segment = open(Segment.name(0))) {
            segment.seek(position);
            int was = segment.read();
            segment.seek(position);
            segment.write(was ^ 1);
        }
    }

    private RandomAccessFile open(String name) throws IOException {
        return new RandomAccessFile(directory.resolve(name).toFile(), "rw");
    }
}
