package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.TopicSettings;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import io.raftmq.meta.model.LocalRetention;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.TopicValues;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalRetentionRulesTest {
    private World world = at(FeatureLevel.TIER);

    private static World at(int level) {
        World world = new World(level);
        world.form(1);
        var node = World.registration(1, World.directory(1, 0), "").toBuilder();
        node.getNodeBuilder().setMaxFeatureLevel(level);
        world.ask(ApiKey.REGISTER_NODE, node.build());
        world.create("t", 1, 1);
        return world;
    }

    private static TopicSettingsChange.Builder change() {
        return TopicSettingsChange.newBuilder();
    }

    private Topic topic() {
        return world.image.topic("t").orElseThrow();
    }

    private LocalRetention alter(TopicSettingsChange.Builder change) {
        world.ask(
                ApiKey.ALTER_TOPIC,
                AlterTopicRequest.newBuilder().setName("t").setChange(change).build());
        return topic().config().localRetention();
    }

    private void create(TopicSettings.Builder settings) {
        world.ask(
                ApiKey.CREATE_TOPIC,
                CreateTopicRequest.newBuilder()
                        .setName("new")
                        .setSettings(settings)
                        .build());
    }

    @Test
    void eitherLimitTurnsItOnAndOtherChangesKeepIt() {
        assertThat(alter(change().setLocalRetentionBytes(-1))).isEqualTo(LocalRetention.OFF);
        assertThat(topic().wasTiered()).isFalse();
        assertThat(alter(change().setLocalRetentionBytes(9))).isEqualTo(new LocalRetention(-1, 9));
        assertThat(alter(change().setLocalRetentionMs(5))).isEqualTo(new LocalRetention(5, 9));
        assertThat(alter(change().setRetentionMs(-1).setWriteQueues(1))).isEqualTo(new LocalRetention(5, 9));
        assertThat(alter(change().setLocalRetentionBytes(-1))).isEqualTo(new LocalRetention(5, -1));
        create(TopicSettings.newBuilder().setLocalRetentionMs(7));
        assertThat(world.image.topic("new").orElseThrow().wasTiered()).isTrue();
    }

    @Test
    void offClearsBothLimitsAndTheTopicStaysMarked() {
        alter(change().setLocalRetentionMs(5).setLocalRetentionBytes(9));
        assertThat(alter(change().setLocalRetentionMs(0))).isEqualTo(LocalRetention.OFF);
        assertThat(TopicValues.from(TopicValues.of(topic().withPartitions(2).restored()))
                        .wasTiered())
                .isTrue();
        assertThat(alter(change().setLocalRetentionMs(5))).isEqualTo(new LocalRetention(5, -1));
    }

    @Test
    void invalidValuesChangeNothing() {
        LocalRetention before = alter(change().setLocalRetentionMs(5));
        for (TopicSettingsChange.Builder invalid : List.of(
                change().setLocalRetentionMs(-2),
                change().setLocalRetentionMs(-1),
                change().setLocalRetentionBytes(0),
                change().setLocalRetentionBytes(-2),
                change().setLocalRetentionMs(0).setLocalRetentionBytes(9))) {
            refused(ErrorCode.INVALID_ARGUMENT, () -> alter(invalid));
        }
        refused(
                ErrorCode.INVALID_ARGUMENT,
                () -> create(TopicSettings.newBuilder().setLocalRetentionBytes(0)));
        assertThat(topic().config().localRetention()).isEqualTo(before);
    }

    @Test
    void itNeedsItsFeatureLevel() {
        world = at(FeatureLevel.TIER - 1);
        refused(ErrorCode.FEATURE_LEVEL, () -> alter(change().setLocalRetentionMs(5)));
        refused(ErrorCode.FEATURE_LEVEL, () -> create(TopicSettings.newBuilder().setLocalRetentionBytes(9)));
        assertThat(alter(change().setLocalRetentionMs(0))).isEqualTo(LocalRetention.OFF);
    }
}
