package io.raftmq.chaos.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.partition.format.EntryBuilder;
import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.RecordSamples;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.proto.MetaEntry;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.state.Changes;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** While a cluster is at a release's feature level, no leader can propose a record that the release does not know. */
final class RecordLevelsTest {
    @ParameterizedTest
    @CsvSource({"0.1.0, 2", "0.2.0, 3", "0.3.0, 4", "0.4.0, 5"})
    void newerRecordsAreRefused(Release release, int level) throws Exception {
        checkPartitionRecords(release, level);
        checkMetadataRecords(release, level);
    }

    private static void checkPartitionRecords(Release release, int level) throws Exception {
        Map<String, byte[]> newer = RecordSamples.write();
        assertThat(newer.keySet()
                        .removeAll(release.read(Format.PARTITION_RECORDS).keySet()))
                .isTrue();
        newer.forEach((type, bytes) -> {
            PartitionRecord record = new EntryReader(ByteBuffer.wrap(bytes)).next();
            assertThatThrownBy(() -> new EntryBuilder(0, 0, 0, () -> level).add(record), "%s", type)
                    .hasMessageContaining("needs feature level");
        });
    }

    private static void checkMetadataRecords(Release release, int level) throws Exception {
        Set<MetaRecord.KindCase> newer = EnumSet.complementOf(EnumSet.of(MetaRecord.KindCase.KIND_NOT_SET));
        for (Format format :
                List.of(Format.METADATA, Format.METADATA_LEVEL_3, Format.METADATA_LEVEL_4, Format.METADATA_LEVEL_5)) {
            for (var sample : release.read(format).entrySet()) {
                if (sample.getKey().startsWith("entry.")) {
                    MetaEntry.parseFrom(sample.getValue())
                            .getRecordsList()
                            .forEach(record -> newer.remove(record.getKindCase()));
                }
            }
        }
        MetaRecord.Builder raise = MetaRecord.newBuilder();
        raise.getFeatureLevelRaisedBuilder().setLevel(level);
        for (MetaRecord.KindCase kind : newer) {
            var field = MetaRecord.getDescriptor().findFieldByNumber(kind.getNumber());
            MetaRecord record = MetaRecord.newBuilder()
                    .setField(field, MetaRecord.getDefaultInstance().getField(field))
                    .build();
            assertThatThrownBy(() -> Changes.preview(MetadataImage.EMPTY, List.of(raise.build(), record)), "%s", kind)
                    .hasMessageContaining("needs feature level");
        }
    }
}
