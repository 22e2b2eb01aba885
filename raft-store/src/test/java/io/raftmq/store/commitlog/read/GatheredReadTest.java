package io.raftmq.store.commitlog.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.GroupId;
import io.raftmq.store.LogSlice;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.Entries;
import io.raftmq.store.commitlog.RecordingFaults;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.segment.Segment;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GatheredReadTest {
    private static final GroupId GROUP = new GroupId(1, 0);
    private static final GroupId NEIGHBOR = new GroupId(1, 1);

    @TempDir
    Path directory;

    private CommitLog log;

    @BeforeEach
    void open() {
        log = CommitLog.open(
                CommitLogOptions.of(directory).withSegments(2 << 20, 1 << 20).withLimits(Long.MAX_VALUE, 0, 2),
                new RecordingFaults());
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void entriesComeFromSealedSegmentsAndTheOpenOneInAnyOrder() {
        for (int run = 1; run <= 12; run++) {
            append(200, 1_001);
            log.group(NEIGHBOR).append(Entries.run(run, run, 1, run * run * 300), true);
        }
        close();
        open();
        long[] all = LongStream.rangeClosed(1, 2_400).toArray();

        assertThat(read(all)).containsExactly(all);
        assertThat(read(900, 3, 3, 2, 2_400, 2_399)).containsExactly(900, 3, 3, 2, 2_400, 2_399);
    }

    @Test
    void largeTrimmedAndUnwrittenEntriesAreSkipped() {
        append(2, 100);
        append(1, DirectReads.LEAST_BYTES);
        append(1, 100);
        log.group(GROUP).truncatePrefix(2);

        assertThat(read(1, 2, 3, 4, 5)).containsExactly(2, 4);
    }

    @ParameterizedTest
    @ValueSource(ints = {-10, 10})
    void aCorruptHeaderOrPayloadIsSkipped(int fromPayload) throws IOException {
        append(3, 100);
        try (LogSlice slice = log.group(GROUP).slice(2);
                var file =
                        new RandomAccessFile(directory.resolve(Segment.name(0)).toFile(), "rw")) {
            file.seek(slice.position() + fromPayload);
            int intact = file.read();
            file.seek(slice.position() + fromPayload);
            file.write(intact ^ 1);
        }

        assertThat(read(1, 2, 3)).containsExactly(1, 3);
        assertThatThrownBy(() -> log.group(GROUP).read(2)).isInstanceOf(DamagedEntryException.class);
    }

    private void append(int count, int size) {
        long last = log.group(GROUP).lastIndex();
        log.group(GROUP).append(Entries.run(last + 1, last + count, 1, size), true);
    }

    /** Returns the indexes that were served, each with the right payload. */
    private long[] read(long... indexes) {
        List<Long> served = new ArrayList<>();
        log.group(GROUP).readTogether(indexes, (payload, number) -> {
            assertThat(payload).isEqualTo(log.group(GROUP).read(indexes[number]).payload());
            served.add(indexes[number]);
        });
        return served.stream().mapToLong(Long::longValue).toArray();
    }
}
