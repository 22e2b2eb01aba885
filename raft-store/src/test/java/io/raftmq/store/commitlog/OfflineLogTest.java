package io.raftmq.store.commitlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.state.ScratchTables;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OfflineLogTest {
    private static final GroupId GROUP = new GroupId(1, 0);

    private final List<String> gaps = new ArrayList<>();
    private Path directory;
    private ScratchTables scratch;

    @BeforeEach
    void open(@TempDir Path log, @TempDir Path temporary) {
        directory = log;
        scratch = new ScratchTables(temporary);
    }

    @AfterEach
    void close() {
        scratch.close();
    }

    private CommitLog openLog() {
        CommitLogOptions options =
                new CommitLogOptions(directory, 16 << 10, 4 << 10, Long.MAX_VALUE, 0, 2, 0.05, 1 << 20, true);
        return CommitLog.open(options, new RecordingFaults());
    }

    private OfflineLog offline() throws IOException {
        ScratchTables.Table table = scratch.newTable();
        OfflineLog log = new OfflineLog(directory, table.reader(), table);
        log.index(group -> true, gaps::add);
        return log;
    }

    private static void append(GroupLog log, long term, byte[] payload, boolean sync) {
        log.append(
                List.of(new LogRecord(LogRecord.Kind.DATA, log.lastIndex() + 1, term, ByteBuffer.wrap(payload))), sync);
    }

    @Test
    void agreesWithRecoveryAfterTruncationsErasuresAndRelocations() throws IOException {
        Random random = new Random(Long.getLong("chaos.seed", 1));
        long relocated = 0;
        long term = 1;
        for (int round = 0; round < Integer.getInteger("offline.rounds", 6); round++) {
            try (CommitLog commitLog = openLog()) {
                for (int step = 0; step < 200; step++) {
                    GroupId id = new GroupId(1, random.nextInt(3));
                    GroupLog log = commitLog.group(id);
                    int entries = (int) (log.lastIndex() - log.firstIndex() + 1);
                    int choice = random.nextInt(200);
                    if (choice < 8 && entries > 0) {
                        log.truncateSuffix(log.lastIndex() - 1 - random.nextInt(Math.min(entries, 10)));
                        term++;
                    } else if (choice < 14 && entries > 0) {
                        log.truncatePrefix(log.firstIndex() + random.nextInt(entries));
                    } else if (choice == 14) {
                        log.reset(log.lastIndex() + 1 + random.nextInt(5));
                    } else if (choice == 15) {
                        commitLog.erase(id);
                    } else if (choice < 22) {
                        commitLog.reclaim(0.6);
                    } else {
                        byte[] payload = new byte[1 + random.nextInt(600)];
                        random.nextBytes(payload);
                        append(log, term, payload, false);
                    }
                }
                relocated += commitLog.usage().recordsRelocated();
            }
            try (OfflineLog offline = offline()) {
                List<List<Object>> found = new ArrayList<>();
                for (GroupId id : offline.groups()) {
                    for (long index = offline.bounds(id).first();
                            index <= offline.bounds(id).last();
                            index++) {
                        OfflineLog.Entry entry = offline.read(id, index);
                        found.add(List.of(id, index, entry.term(), entry.payload(), entry.intact()));
                    }
                }
                assertThat(found).containsExactlyInAnyOrderElementsOf(recovered());
                assertThat(gaps).isEmpty();
            }
        }
        assertThat(relocated).isPositive();
    }

    private List<List<Object>> recovered() {
        List<List<Object>> entries = new ArrayList<>();
        try (CommitLog commitLog = openLog()) {
            for (GroupId id : commitLog.groups()) {
                GroupLog log = commitLog.group(id);
                for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
                    entries.add(
                            List.of(id, index, log.term(index), log.read(index).payload(), true));
                }
            }
        }
        return entries;
    }

    @Test
    void onlyWhatLiesBehindTheLastProvenFsyncMayBeTorn() throws IOException {
        try (CommitLog commitLog = openLog()) {
            for (String text : List.of("first", "second", "third")) {
                append(commitLog.group(GROUP), 1, text.getBytes(StandardCharsets.UTF_8), true);
            }
        }
        Path segment = directory.resolve("0".repeat(20) + ".log");
        String content = Files.readString(segment, StandardCharsets.ISO_8859_1);
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(content.indexOf("first"));
            file.write(0);
            file.seek(content.indexOf("third") + 2);
            file.write(new byte[1_000]);
        }
        try (OfflineLog log = offline()) {
            assertThat(gaps).isEmpty();
            assertThat(List.of(1, 2, 3))
                    .map(index -> log.read(GROUP, index).intact())
                    .containsExactly(false, true, false);
            assertThat(log.mayBeTorn(GROUP, 1)).isFalse();
            assertThat(log.mayBeTorn(GROUP, 3)).isTrue();
        }
    }
}
