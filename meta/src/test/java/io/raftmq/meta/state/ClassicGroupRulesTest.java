package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicMembers;
import io.raftmq.client.wire.proto.ClassicSubscription;
import io.raftmq.client.wire.proto.CopyGroupRequest;
import io.raftmq.client.wire.proto.CopyGroupResponse;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.DeleteGroupRequest;
import io.raftmq.client.wire.proto.DescribeGroupRequest;
import io.raftmq.client.wire.proto.DescribeGroupResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.RegisterClassicGroupRequest;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.Subscription;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClassicGroupRulesTest {
    private World world;

    private void formAt(int level) {
        world = new World(level);
        world.form(1);
        RegisterNodeRequest.Builder node = World.registration(1, World.directory(1, 0), "").toBuilder();
        node.getNodeBuilder().setMaxFeatureLevel(level);
        world.ask(ApiKey.REGISTER_NODE, node.build());
    }

    private void register(String group, ClassicMembers.Builder members, String filter, String... topics) {
        RegisterClassicGroupRequest.Builder request =
                RegisterClassicGroupRequest.newBuilder().setGroup(group);
        for (String topic : topics) {
            request.addSubscriptions(
                    ClassicSubscription.newBuilder().setTopic(topic).setFilter(filter));
        }
        world.ask(ApiKey.REGISTER_CLASSIC_GROUP, (members == null ? request : request.setMembers(members)).build());
    }

    private static ClassicMembers.Builder members(String... ids) {
        return ClassicMembers.newBuilder().addAllIds(List.of(ids));
    }

    private void subscribe(String group) {
        world.ask(
                ApiKey.SUBSCRIBE,
                SubscribeRequest.newBuilder()
                        .setGroup(group)
                        .setMember("m")
                        .setMode(GroupMode.QUEUE_BOUND)
                        .addSubscriptions(Subscription.newBuilder().setTopic("t"))
                        .build());
    }

    private DescribeGroupResponse describe(String group) {
        return (DescribeGroupResponse) world.ask(
                ApiKey.DESCRIBE_GROUP,
                DescribeGroupRequest.newBuilder().setGroup(group).build());
    }

    private void createTopic(String name) {
        world.ask(
                ApiKey.CREATE_TOPIC,
                CreateTopicRequest.newBuilder().setName(name).setPartitions(1).build());
    }

    @Test
    void belowLevelFourAGroupKeepsItsProtocol() {
        formAt(3);
        subscribe("native");
        register("classic", null, "*", "t");
        refused(ErrorCode.WRONG_GROUP_MODE, () -> register("native", null, "*"));
        refused(ErrorCode.WRONG_GROUP_MODE, () -> subscribe("classic"));
    }

    @Test
    void aGroupChangesItsProtocolOnceItsMembersHaveGone() {
        formAt(4);
        register("g", members("a"), "*", "t", "%RETRY%g");
        refused(ErrorCode.WRONG_GROUP_MODE, () -> subscribe("g"));
        register("g", members(), "*");
        subscribe("g");
        assertThat(describe("g").getClassic()).isFalse();

        register("g", members(), "*");
        refused(ErrorCode.WRONG_GROUP_MODE, () -> register("g", members("a"), "*", "t"));
        assertThat(describe("g").getMembersList()).containsExactly("m");
        world.now += World.SESSION_MS;
        refused(ErrorCode.WRONG_GROUP_MODE, () -> register("g", null, "*", "t"));
        register("g", members("a"), "*", "t");
        assertThat(describe("g").getClassic()).isTrue();
    }

    @Test
    void aGroupThatWasOnlyDeclaredIsFreeAtAnyLevel() {
        formAt(3);
        register("g", null, "*");
        subscribe("g");
        assertThat(describe("g").getClassic()).isFalse();
    }

    @Test
    void membersAreDescribedButNeitherStoredNorAssigned() {
        formAt(3);
        createTopic("t");
        register("g", members("a"), "paid", "t");
        int entries = world.log.size();
        register("g", members("b", "c").addConflicts("they differ"), "paid", "t");

        assertThat(world.log).hasSize(entries);
        assertThat(world.tick()).noneMatch(record -> record.hasGroupAssigned());
        DescribeGroupResponse group = describe("g");
        assertThat(group.getClassic()).isTrue();
        assertThat(group.getMode()).isEqualTo(GroupMode.QUEUE_BOUND);
        assertThat(group.getMembersList()).containsExactly("b", "c");
        assertThat(group.getConflictsList()).containsExactly("they differ");
    }

    @Test
    void topicsAreOnlyDroppedByMembersThatNameAllOfTheirs() {
        formAt(3);
        register("g", members("a"), "paid", "t");
        register("g", null, "*", "t", "u");
        register("g", members(), "*");
        assertThat(world.image.group("g").orElseThrow().subscriptions()).isEqualTo(Map.of("t", "paid", "u", "*"));

        register("g", members("a").setAllTopics(true), "open", "t");
        assertThat(world.image.group("g").orElseThrow().subscriptions()).isEqualTo(Map.of("t", "open"));
    }

    @Test
    void aGroupIsDeletedOnceItsMembersHaveLeftAndALateReportDoesNotBringItBack() {
        formAt(3);
        register("g", members("a"), "*", "t");
        DeleteGroupRequest delete =
                DeleteGroupRequest.newBuilder().setGroup("g").build();
        refused(ErrorCode.INVALID_ARGUMENT, () -> world.ask(ApiKey.DELETE_GROUP, delete));

        register("g", members(), "*");
        world.ask(ApiKey.DELETE_GROUP, delete);
        register("g", members(), "*");
        assertThat(world.image.group("g")).isEmpty();
    }

    @Test
    void aCloneIsClassicAndLeavesOutTheRetryTopic() {
        formAt(3);
        register("g", members("a"), "*", "t", "%RETRY%g");
        CopyGroupRequest copy =
                CopyGroupRequest.newBuilder().setSource("g").setTarget("twin").build();
        world.ask(ApiKey.COPY_GROUP, copy);

        assertThat(describe("twin").getClassic()).isTrue();
        assertThat(describe("twin").getSubscriptionsList())
                .extracting(Subscription::getTopic)
                .containsExactly("t");
        assertThat(((CopyGroupResponse) world.ask(ApiKey.COPY_GROUP, copy)).getRepeat())
                .isTrue();
    }

    @Test
    void classicGroupsAndTheVerticalBarNeedLevelThree() {
        formAt(2);
        refused(ErrorCode.INVALID_ARGUMENT, () -> register("g", null, "*"));
        refused(ErrorCode.INVALID_NAME, () -> createTopic("a|b"));
        refused(ErrorCode.INVALID_NAME, () -> subscribe("a|b"));

        formAt(3);
        createTopic("a|b");
        register("c|d", null, "*", "a|b");
        assertThat(describe("c|d").getSubscriptions(0).getTopic()).isEqualTo("a|b");
    }

    @Test
    void aDeletedGroupTakesItsRetryTopicAlongUnlessAnotherGroupReadsIt() {
        formAt(4);
        register("auditor", members("a"), "*", "%RETRY%watched");
        failAndDelete("g");
        failAndDelete("watched");

        assertThat(world.image.topics().values())
                .extracting(Topic::name)
                .containsExactlyInAnyOrder("%DEAD%g", "%DEAD%watched", "%RETRY%watched");
    }

    @Test
    void belowLevel4TheRetryTopicOutlivesItsGroup() {
        formAt(3);
        failAndDelete("g");

        assertThat(world.image.topic("%RETRY%g")).isPresent();
    }

    private void failAndDelete(String group) {
        register(group, members("a"), "*", "t", "%RETRY%" + group);
        world.create("%RETRY%" + group, 1, 1);
        world.create("%DEAD%" + group, 1, 1);
        register(group, members(), "*");
        world.ask(
                ApiKey.DELETE_GROUP,
                DeleteGroupRequest.newBuilder().setGroup(group).build());
    }
}
