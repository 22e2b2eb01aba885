package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.FaultHandler;
import io.raftmq.store.GroupId;
import io.raftmq.store.StateBatch;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.commitlog.api.Vote;
import io.raftmq.store.state.StateOptions;
import io.raftmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartCheckTest {
    private static final GroupId GROUP = new GroupId(7, 0);
    private static final FaultHandler FAULTS = (what, cause) -> {
        throw new AssertionError(what, cause);
    };

    private CommitLog commitLog;
    private StateStore store;
    private GroupLog log;

    @BeforeEach
    void open(@TempDir Path dir) {
        commitLog = CommitLog.open(CommitLogOptions.of(dir.resolve("log")).withSegments(1 << 20, 1 << 16), FAULTS);
        store = StateStore.open(new StateOptions(dir.resolve("state"), 1 << 20, 1 << 20), FAULTS, () -> {});
        log = commitLog.group(GROUP);
    }

    @AfterEach
    void close() {
        store.close();
        commitLog.close();
    }

    /** The node stopped just after it had stored a snapshot, with its mark at entry 3 of term 2 and its state at entry 6. */
    @ParameterizedTest
    @CsvSource({
        "1, 2, 2, 3, 3",
        "1, 5, 2, 3, 3",
        "1, 9, 2, 3, 3",
        "2, 5, 2, 5, 3",
        "2, 9, 2, 9, 6",
        "2, 5, 3, 5, 3",
        "2, 9, 3, 9, 3"
    })
    void anInterruptedInstallTrustsOnlyALogThatAgreesWithIt(
            long logTerm, long last, long stateTerm, long lastKept, long committed) {
        SnapshotMark mark = mark(3, 2, 6);
        append(last, logTerm);
        applied(6, stateTerm);

        StartCheck.finish(GROUP, store.group(GROUP), mark, commitLog);

        assertThat(log.lastIndex()).isEqualTo(lastKept);
        assertThat(StartCheck.committedInLog(store.group(GROUP), mark, log)).isEqualTo(committed);
        assertThat(StartCheck.contradiction(store.group(GROUP), mark, log)).isEmpty();
    }

    @Test
    void aTrimWhoseCutWasLostIsRepeated() {
        append(9, 2);
        applied(8, 2);

        StartCheck.finish(GROUP, store.group(GROUP), mark(6, 2, 0), commitLog);

        assertThat(log.firstIndex()).isEqualTo(6);
        assertThat(log.lastIndex()).isEqualTo(9);
    }

    @ParameterizedTest
    @CsvSource({"4, 5, ''", "5, 5, host:1", "6, 6, host:1"})
    void theStoredTermIsNeverBelowThatOfTheLastEntry(long stored, long term, String votedFor) {
        commitLog.votes().write(GROUP, stored, "host:1");
        append(2, 5);

        StartCheck.finish(GROUP, store.group(GROUP), SnapshotMark.NONE, commitLog);

        assertThat(commitLog.votes().read(GROUP)).isEqualTo(new Vote(term, votedFor));
    }

    private static SnapshotMark mark(long index, long term, long importedUpTo) {
        return new SnapshotMark(
                new GroupConfiguration(index, term, List.of(), List.of(), List.of(), List.of()), importedUpTo);
    }

    private void append(long last, long term) {
        log.append(
                LongStream.rangeClosed(1, last)
                        .mapToObj(index -> new LogRecord(LogRecord.Kind.DATA, index, term, ByteBuffer.allocate(1)))
                        .toList(),
                true);
    }

    private void applied(long index, long term) {
        try (StateBatch batch = store.group(GROUP).newBatch()) {
            batch.commit(index, term);
        }
    }
}
