package io.raftmq.store.commitlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.commitlog.api.Vote;
import io.raftmq.store.commitlog.write.InlineThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Samples for the release fixtures: the segments, sidecar indexes and vote journal of a small log. Its groups have entries of
 * every kind and were truncated at either end, reset and erased.
 */
public final class LogFileSamples {
    private static final int SIZE = 90;
    private static final int ENTRIES = 24;
    private static final GroupId WHOLE = new GroupId(1, 0);
    private static final GroupId TRUNCATED = new GroupId(1, 1);
    private static final GroupId RESET = new GroupId(1L << 40, 2);
    private static final GroupId ERASED = new GroupId(3, 3);
    private static final CommitLogOptions OPTIONS = CommitLogOptions.of(Path.of("simulated"))
            .withSegments(16 << 10, 4 << 10)
            .withLimits(Long.MAX_VALUE, 0, 0)
            .withRelocateShare(0);

    private LogFileSamples() {}

    public static Map<String, byte[]> write() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(new Random(1));
        CommitLog log = open(disk);
        for (int first = 1; first <= ENTRIES; first += 8) {
            for (GroupId id : List.of(WHOLE, TRUNCATED, RESET, ERASED)) {
                log.group(id)
                        .append(
                                IntStream.range(first, first + 8)
                                        .mapToObj(index -> entry(index, 1))
                                        .toList(),
                                true);
                log.votes().write(id, first, "10.0.0.1:9712:" + id.partition());
            }
        }
        log.group(TRUNCATED).truncateSuffix(20);
        log.group(TRUNCATED).append(List.of(entry(21, 2)), true);
        log.group(TRUNCATED).truncatePrefix(10);
        log.group(RESET).reset(1_000);
        log.group(RESET).append(List.of(entry(1_000, 3)), true);
        log.erase(ERASED);
        log.votes().erase(ERASED);
        log.close();

        Map<String, byte[]> files = new TreeMap<>();
        disk.list().forEach(name -> files.put(name, Arrays.copyOf(disk.bytes(name), disk.size(name))));
        return files;
    }

    public static void verify(Map<String, byte[]> stored) throws IOException {
        verifyLogOf(stored);
        // Without its sidecars the log has to scan the segments.
        Map<String, byte[]> withoutSidecars = new TreeMap<>(stored);
        assertThat(withoutSidecars.keySet().removeIf(name -> name.endsWith(".index")))
                .isTrue();
        verifyLogOf(withoutSidecars);
    }

    private static void verifyLogOf(Map<String, byte[]> files) throws IOException {
        SimulatedDisk disk = new SimulatedDisk(new Random(1));
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            disk.create(file.getKey()).write(ByteBuffer.wrap(file.getValue()), 0);
        }
        CommitLog log = open(disk);
        assertThat(log.groups()).containsExactlyInAnyOrder(WHOLE, TRUNCATED, RESET);
        verifyEntries(log.group(WHOLE), 1, ENTRIES, 1);
        verifyEntries(log.group(TRUNCATED), 10, 21, 2);
        verifyEntries(log.group(RESET), 1_000, 1_000, 3);
        for (GroupId id : log.groups()) {
            assertThat(log.votes().read(id)).isEqualTo(new Vote(17, "10.0.0.1:9712:" + id.partition()));
        }
        assertThat(log.votes().read(ERASED)).isEqualTo(Vote.NONE);
        log.close();
    }

    private static void verifyEntries(GroupLog group, long first, long last, long lastTerm) {
        assertThat(group.firstIndex()).isEqualTo(first);
        assertThat(group.lastIndex()).isEqualTo(last);
        for (long index = first; index <= last; index++) {
            assertThat(group.read(index)).isEqualTo(entry(index, index == last ? lastTerm : 1));
        }
    }

    private static LogRecord entry(long index, long term) {
        if (index == 1) {
            return new LogRecord(LogRecord.Kind.NO_OP, index, term, ByteBuffer.allocate(0));
        }
        LogRecord.Kind kind = index == 2 ? LogRecord.Kind.CONFIGURATION : LogRecord.Kind.DATA;
        return new LogRecord(kind, index, term, ByteBuffer.wrap(Entries.payload(index, term, SIZE)));
    }

    private static CommitLog open(SimulatedDisk disk) throws IOException {
        return CommitLog.open(OPTIONS, disk, new Random(1)::nextLong, new InlineThreads(), new RecordingFaults());
    }
}
