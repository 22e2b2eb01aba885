package io.raftmq.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ArchivePurgedRequest;
import io.raftmq.client.wire.proto.DeleteTopicRequest;
import io.raftmq.meta.proto.MetaEntry;
import io.raftmq.meta.record.FeatureLevel;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeletedArchivesTest {
    private final World world = new World(FeatureLevel.SUPPORTED);

    @Test
    void onlyATopicThatWasTieredKeepsItsUidUntilItIsPurged() throws Exception {
        world.commit(TextFormat.parse("""
                records {feature_level_raised {level: 4}}
                records {topic_created {topic {uid: 7 name: 'tiered' was_tiered: true config {replication_factor: 1}} partitions {%1$s} partitions {%1$s}}}
                records {topic_created {topic {uid: 8 name: 'plain' config {replication_factor: 1}}}}
                """.formatted("replicas " + MetadataSamples.REPLICA_1), MetaEntry.class)
                .getRecordsList());
        ArchivePurgedRequest purged =
                ArchivePurgedRequest.newBuilder().setTopicUid(7).build();
        world.ask(ApiKey.ARCHIVE_PURGED, purged);
        assertThat(world.log).hasSize(1);

        world.ask(
                ApiKey.DELETE_TOPIC,
                DeleteTopicRequest.newBuilder().setName("tiered").build());
        world.ask(
                ApiKey.DELETE_TOPIC,
                DeleteTopicRequest.newBuilder().setName("plain").build());
        assertThat(stored()).isEqualTo(Map.of(7L, 2));

        world.ask(ApiKey.ARCHIVE_PURGED, purged);
        assertThat(stored()).isEmpty();
    }

    private Map<Long, Integer> stored() {
        return ImageStore.load(world.state, FeatureLevel.SUPPORTED).deletedArchives();
    }
}
