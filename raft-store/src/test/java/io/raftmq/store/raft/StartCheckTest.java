package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.FaultHandler;
import io.raftmq.store.GroupId;
import io.raftmq.store.StateBatch;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.state.StateOptions;
import io.raftmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartCheckTest {
    private static final GroupId GROUP = new GroupId(7, 0);
    private static final FaultHandler FAULTS = (what, cause) -> {
        throw new AssertionError(what, cause);
    };

    /** The node stopped just after it had stored a snapshot of term 2, with its mark at entry 3 and its state at entry 6. */
    @ParameterizedTest
    @CsvSource({"1, 5, 3", "1, 9, 3", "2, 5, 5", "2, 9, 9"})
    void anInterruptedInstallKeepsOnlyALogThatAgreesWithIt(long term, long last, long lastKept, @TempDir Path dir) {
        SnapshotMark mark =
                new SnapshotMark(new GroupConfiguration(3, 2, List.of(), List.of(), List.of(), List.of()), 6);
        try (CommitLog commitLog =
                        CommitLog.open(CommitLogOptions.of(dir.resolve("log")).withSegments(1 << 20, 1 << 16), FAULTS);
                StateStore store =
                        StateStore.open(new StateOptions(dir.resolve("state"), 1 << 20, 1 << 20), FAULTS, () -> {})) {
            GroupLog log = commitLog.group(GROUP);
            log.append(
                    LongStream.rangeClosed(1, last)
                            .mapToObj(index -> new LogRecord(LogRecord.Kind.DATA, index, term, ByteBuffer.allocate(1)))
                            .toList(),
                    true);
            try (StateBatch batch = store.group(GROUP).newBatch()) {
                batch.commit(6, 2);
            }

            StartCheck.finishInstall(store.group(GROUP), mark, log);

            assertThat(log.lastIndex()).isEqualTo(lastKept);
            assertThat(StartCheck.contradiction(store.group(GROUP), mark, log)).isEmpty();
        }
    }
}
