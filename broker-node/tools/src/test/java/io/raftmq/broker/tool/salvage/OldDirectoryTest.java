package io.raftmq.broker.tool.salvage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.broker.cluster.identity.DataDirectory;
import io.raftmq.broker.tool.dump.StoredMetadata;
import io.raftmq.client.wire.proto.FlushMode;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.TopicConfig;
import io.raftmq.meta.proto.MetaEntry;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.proto.TopicCreated;
import io.raftmq.meta.record.EntryCodec;
import io.raftmq.meta.record.TopicValues;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.state.ScratchTables;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OldDirectoryTest {
    private static final GroupId GROUP = new GroupId(1, 0);

    @TempDir
    Path dir;

    /** The torn log's last write has the entries 2 to 4. The other replicas may have acknowledged them. */
    @ParameterizedTest
    @CsvSource({"4, 4, false", "2, 2, false", "4, 2, true"})
    void aLogCountsOnlyUpToItsFirstTornEntry(
            int tornIndex, int otherLastIndex, boolean tornIsAhead, @TempDir Path temporary) throws Exception {
        try (ScratchTables scratch = new ScratchTables(temporary);
                OldDirectory torn = new OldDirectory(tear(write(1, 4), tornIndex), scratch);
                OldDirectory intact = new OldDirectory(write(2, otherLastIndex), scratch)) {
            torn.log().index(any -> true, Assertions::fail);
            intact.log().index(any -> true, Assertions::fail);
            assertThat(torn.log().mayBeTorn(GROUP, tornIndex)).isTrue();
            assertThat(List.of(List.of(torn, intact), List.of(intact, torn)))
                    .map(given -> OldDirectory.mostRecent(given, GROUP))
                    .containsOnly(tornIsAhead ? torn : intact);
        }
    }

    @Test
    void theMetadataIsReadPastACorruptEntry(@TempDir Path temporary) throws Exception {
        List<String> names = List.of("before", "corrupt", "after");
        Path path = write(1, GroupId.METADATA, names.size(), index -> topicCreated(index, names.get(index - 1)));
        Path segment = firstSegment(path);
        Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("corrupt", "CORRUPT"), ISO_8859_1);

        try (ScratchTables scratch = new ScratchTables(temporary);
                OldDirectory directory = new OldDirectory(path, scratch)) {
            directory.log().index(any -> true, gap -> {});
            List<String> gaps = new ArrayList<>();
            StoredMetadata metadata = directory.metadata(gaps::add);
            assertThat(metadata.image().topicUids()).containsOnlyKeys("before", "after");
            assertThat(metadata.isDeleted(2)).isFalse();
            assertThat(gaps).singleElement().asString().contains(path + ": metadata entry 2 ");
        }
    }

    /** The topic's uid is the entry's index. */
    private static ByteBuffer topicCreated(int index, String name) {
        TopicConfig config =
                new TopicConfig(1, TopicConfig.UNLIMITED, TopicConfig.UNLIMITED, FlushMode.SYNC, 1 << 20, 1_000);
        TopicCreated.Builder created = TopicCreated.newBuilder()
                .setTopic(TopicValues.of(new Topic(index, name, 0, config, ByteString.EMPTY, 1)));
        return EntryCodec.encode(MetaEntry.newBuilder()
                .setFeatureLevel(1)
                .setBaseIndex(index - 1)
                .addRecords(MetaRecord.newBuilder().setTopicCreated(created))
                .build());
    }

    private Path write(int node, int lastIndex) throws Exception {
        return write(node, GROUP, lastIndex, index -> ISO_8859_1.encode("entry " + index));
    }

    private Path write(int node, GroupId group, int lastIndex, IntFunction<ByteBuffer> payloads) throws Exception {
        Path path = dir.resolve("n" + node);
        DataDirectory.open(path, node, new UUID(1, node)).close();
        var options = new CommitLogOptions(
                Files.createDirectories(path.resolve("store/log")),
                16 << 10,
                4 << 10,
                Long.MAX_VALUE,
                0,
                2,
                0.05,
                1 << 20,
                true);
        List<LogRecord> entries = IntStream.rangeClosed(1, lastIndex)
                .mapToObj(index -> new LogRecord(LogRecord.Kind.DATA, index, 1, payloads.apply(index)))
                .toList();
        try (CommitLog log = CommitLog.open(options, Assertions::fail)) {
            log.group(group).append(entries.subList(0, 1), true);
            log.group(group).append(entries.subList(1, lastIndex), true);
        }
        return path;
    }

    private static Path firstSegment(Path path) {
        return path.resolve("store/log/" + "0".repeat(20) + ".log");
    }

    /** Also erases what follows the last entry, which would prove its fsync. */
    private static Path tear(Path path, int index) throws Exception {
        Path segment = firstSegment(path);
        String content = Files.readString(segment, ISO_8859_1);
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(content.indexOf("entry " + index));
            file.write(0);
            file.seek(content.indexOf("entry 4") + "entry 4".length());
            file.write(new byte[1_000]);
        }
        return path;
    }
}
