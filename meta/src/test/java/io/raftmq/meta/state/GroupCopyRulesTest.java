package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.CopyGroupRequest;
import io.raftmq.client.wire.proto.CopyGroupResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.Subscription;
import io.raftmq.client.wire.proto.UnsubscribeRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupCopyRulesTest {

    private World world;

    private void formAt(int level) {
        world = new World(level);
        world.form(1);
        RegisterNodeRequest.Builder node = World.registration(1, World.directory(1, 0), "").toBuilder();
        node.getNodeBuilder().setMaxFeatureLevel(level);
        world.ask(ApiKey.REGISTER_NODE, node.build());
        assertThat(world.image.featureLevel()).isEqualTo(level);
        joinAndLeave("audit", GroupMode.SHARED);
    }

    private void joinAndLeave(String group, GroupMode mode) {
        world.ask(
                ApiKey.SUBSCRIBE,
                SubscribeRequest.newBuilder()
                        .setGroup(group)
                        .setMember("m")
                        .setMode(mode)
                        .addSubscriptions(Subscription.newBuilder().setTopic("t"))
                        .build());
        world.ask(
                ApiKey.UNSUBSCRIBE,
                UnsubscribeRequest.newBuilder().setGroup(group).setMember("m").build());
    }

    private CopyGroupResponse copy(String source, String target, long atMs) {
        return (CopyGroupResponse) world.ask(
                ApiKey.COPY_GROUP,
                CopyGroupRequest.newBuilder()
                        .setSource(source)
                        .setTarget(target)
                        .setAtMs(atMs)
                        .build());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void onlyTheSameRequestMayNameACopyAndOnlyUntilAMemberJoins(int level) {
        formAt(level);
        joinAndLeave("billing", GroupMode.SHARED);
        refused(ErrorCode.GROUP_EXISTS, () -> copy("audit", "billing", 0));
        refused(ErrorCode.GROUP_EXISTS, () -> copy("audit", "audit", 0));
        assertThat(copy("audit", "twin", 0).getRepeat()).isFalse();
        assertThat(copy("audit", "twin", 0).getRepeat()).isTrue();
        refused(ErrorCode.GROUP_EXISTS, () -> copy("billing", "twin", 0));
        refused(ErrorCode.GROUP_EXISTS, () -> copy("audit", "twin", 60_000));
        joinAndLeave("twin", GroupMode.SHARED);
        refused(ErrorCode.GROUP_EXISTS, () -> copy("audit", "twin", 0));
    }

    @Test
    void aNewLeaderRecognisesARepeat() {
        formAt(3);
        copy("audit", "twin", 0);
        world.memory = world.newLeader();
        assertThat(copy("audit", "twin", 0).getRepeat()).isTrue();
    }

    @Test
    void theMarkIsNotStoredWhileOlderNodesMayReplayIt() {
        formAt(2);
        copy("audit", "twin", 0);
        assertThat(world.image.group("twin").orElseThrow().copyOf()).isEmpty();
    }

    @Test
    void aRefusedCopyOfABroadcastGroupLeavesNothing() {
        formAt(3);
        joinAndLeave("cache", GroupMode.BROADCAST);
        refused(ErrorCode.WRONG_GROUP_MODE, () -> copy("cache", "twin", 0));
        assertThat(world.image.group("twin")).isEmpty();
    }
}
