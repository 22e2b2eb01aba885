package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.LiteSettings;
import io.raftmq.client.wire.proto.RegisterClassicGroupRequest;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.record.FeatureLevel;
import org.junit.jupiter.api.Test;

class LiteGroupRulesTest {
    private World world = cluster(FeatureLevel.LITE);

    @Test
    void aChangeKeepsTheOtherSettingsAndOutlivesARestart() {
        alter(bound("t").setExclusive(true).setResetOnTakeover(true));
        alter(LiteSettings.newBuilder().setQuota(7));

        assertThat(ImageStore.load(world.state, FeatureLevel.SUPPORTED)
                        .settingsOf("g")
                        .attributes()
                        .lite())
                .isEqualTo(new LiteBinding("t", false, true, true, false, 7));
        refused(ErrorCode.INVALID_ARGUMENT, () -> alter(bound("t").setWildcard(true)));
        refused(ErrorCode.INVALID_ARGUMENT, () -> alter(bound("t").setQuota(0)));
        refused(ErrorCode.INVALID_NAME, () -> alter(bound("a b")));
    }

    @Test
    void aGroupWithSubscriptionsKeepsItsTopicAndKind() {
        alter(bound("t"));
        refused(ErrorCode.WRONG_GROUP_MODE, () -> join(GroupMode.QUEUE_BOUND, "t", "*"));
        refused(ErrorCode.WRONG_GROUP_MODE, () -> join(GroupMode.SHARED, "other", "*"));
        refused(ErrorCode.WRONG_GROUP_MODE, () -> join(GroupMode.SHARED, "t", "tag"));
        refused(
                ErrorCode.WRONG_GROUP_MODE,
                () -> world.ask(
                        ApiKey.REGISTER_CLASSIC_GROUP,
                        RegisterClassicGroupRequest.newBuilder().setGroup("g").build()));
        join(GroupMode.SHARED, "t", "*");

        refused(ErrorCode.INVALID_ARGUMENT, () -> alter(bound("")));
        refused(ErrorCode.INVALID_ARGUMENT, () -> alter(bound("other")));
        refused(ErrorCode.INVALID_ARGUMENT, () -> alter(bound("t").setWildcard(true)));
        alter(bound("t").setExclusive(true));
    }

    @Test
    void aUsedGroupCanOnlyBecomeAWildcardGroup() {
        join(GroupMode.SHARED, "t", "*");
        refused(ErrorCode.INVALID_ARGUMENT, () -> alter(bound("t")));
        alter(bound("t").setWildcard(true));
    }

    @Test
    void anOlderClusterRefusesTheSettings() {
        world = cluster(FeatureLevel.LITE - 1);
        CreateTopicRequest.Builder create =
                CreateTopicRequest.newBuilder().setName("t").setPartitions(1);
        create.getSettingsBuilder().setMessageType("LITE");

        refused(ErrorCode.FEATURE_LEVEL, () -> world.ask(ApiKey.CREATE_TOPIC, create.build()));
        refused(ErrorCode.FEATURE_LEVEL, () -> alter(bound("t")));
    }

    private static World cluster(int level) {
        World world = new World(level);
        world.form(1);
        var node = World.registration(1, World.directory(1, 0), "").toBuilder();
        node.getNodeBuilder().setMaxFeatureLevel(level);
        world.ask(ApiKey.REGISTER_NODE, node.build());
        assertThat(world.image.featureLevel()).isEqualTo(level);
        return world;
    }

    private static LiteSettings.Builder bound(String topic) {
        return LiteSettings.newBuilder().setBindTopic(topic);
    }

    private void alter(LiteSettings.Builder change) {
        AlterGroupRequest.Builder request = AlterGroupRequest.newBuilder().setGroup("g");
        request.getChangeBuilder().setLite(change);
        world.ask(ApiKey.ALTER_GROUP, request.build());
    }

    private void join(GroupMode mode, String topic, String filter) {
        SubscribeRequest.Builder request =
                SubscribeRequest.newBuilder().setGroup("g").setMember("m").setMode(mode);
        request.addSubscriptionsBuilder().setTopic(topic).setFilter(filter);
        world.ask(ApiKey.SUBSCRIBE, request.build());
    }
}
