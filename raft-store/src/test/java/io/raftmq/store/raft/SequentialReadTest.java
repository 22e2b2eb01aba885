package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.store.EntryGoneException;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.api.LogRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SequentialReadTest {
    @Test
    void aRangeHasTheSameEntriesAsSingleReads(@TempDir Path directory) {
        GroupId id = new GroupId(5, 0);
        try (Cluster cluster = new Cluster(directory, 1)) {
            cluster.start(id);
            cluster.propose(id, 50, "small");
            cluster.propose(id, 3, "large".repeat(20_000));
            long last = cluster.propose(id, 50, "medium".repeat(4_000));
            cluster.awaitApplied(id, last);
            try (ReplicaExport export = cluster.leader(id).store().export(id).orElseThrow()) {
                assertThat(export.read(1).kind()).isNotEqualTo(LogRecord.Kind.DATA);
                for (long stop : List.of(last, 1L, 20L, 53L)) {
                    AtomicLong seen = new AtomicLong();
                    export.readRange(1, last, record -> {
                        assertThat(record).isEqualTo(export.read(seen.incrementAndGet()));
                        return record.index() < stop;
                    });
                    assertThat(seen).hasValue(stop);
                }
                assertThatThrownBy(() -> export.readRange(last, last + 100, record -> true))
                        .isInstanceOf(EntryGoneException.class);
            }
        }
    }
}
