package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredEntriesTest {
    @Test
    void anEntryThatIsYetToBeTruncatedDoesNotCountAsItsReplacement(@TempDir Path directory) {
        try (CommitLog commitLog =
                CommitLog.open(CommitLogOptions.of(directory).withSegments(1 << 20, 1 << 16), (what, cause) -> {})) {
            GroupLog log = commitLog.group(new GroupId(7, 0));
            StoredEntries stored = new StoredEntries(log);
            log.append(List.of(entry(1, 1), entry(2, 1)), true);
            assertThat(stored.isWritten(2, 2)).isFalse();
            assertThat(stored.isSynced(2, 2)).isFalse();

            log.truncateSuffix(1);
            log.append(List.of(entry(2, 2)), false);
            assertThat(stored.isWritten(2, 2)).isTrue();

            commitLog.sync();
            assertThat(stored.isSynced(2, 2)).isTrue();

            log.truncatePrefix(3);
            assertThat(stored.isSynced(2, 2)).as("trimmed").isTrue();
        }
    }

    private static LogRecord entry(long index, long term) {
        return new LogRecord(LogRecord.Kind.DATA, index, term, ByteBuffer.allocate(1));
    }
}
