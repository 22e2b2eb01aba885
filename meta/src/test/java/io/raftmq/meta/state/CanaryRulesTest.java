package io.raftmq.meta.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.CopyGroupRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.meta.record.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CanaryRulesTest {
    private static final String GRAY = "sql: env = 'gray'";

    private World world = at(FeatureLevel.CANARIES);

    @Test
    void thePropertyIsCheckedStoredCopiedAndRemoved() {
        join(GroupMode.SHARED);
        set("env");
        world.ask(
                ApiKey.COPY_GROUP,
                CopyGroupRequest.newBuilder().setSource("g").setTarget("copy").build());
        for (String invalid : List.of("env=gray", "env ", "TAGS", "x".repeat(129))) {
            assertThatThrownBy(() -> set(invalid)).hasMessageContaining("canary property");
        }
        assertThat(world.image.canaryPropertyOf("g")).isEqualTo("env");

        set("none");
        assertThat(world.image.canaryPropertyOf("g")).isEmpty();
        assertThat(world.image.canaryPropertyOf("copy")).isEqualTo("env");
    }

    @Test
    void thePropertyStaysWhileOnlyCanariesRun() {
        set("env");
        join("canary", GRAY);
        set("env");
        for (String other : List.of("none", "zone")) {
            assertThatThrownBy(() -> set(other)).hasMessageContaining("only canaries");
        }
        join("stable", "*");
        set("none");
        assertThat(world.image.canaryPropertyOf("g")).isEmpty();
    }

    @Test
    void thePropertyCanBeRemovedOnceTheCanariesHaveStopped() {
        set("env");
        join("canary", GRAY);
        world.now += 60_000;
        set("none");
        assertThat(world.image.canaryPropertyOf("g")).isEmpty();
    }

    /** The consume command joins with it. */
    @Test
    void theGroupsFilterIsTheStableOne() {
        set("env");
        join("stable", "*");
        join("canary", GRAY);
        assertThat(world.image.group("g").orElseThrow().subscriptions()).containsEntry("t", "*");

        world.now += 60_000;
        join("canary", GRAY);
        join("stable", "*");
        join("canary", GRAY);
        assertThat(world.image.group("g").orElseThrow().subscriptions()).containsEntry("t", "*");
    }

    @Test
    void itNeedsItsFeatureLevel() {
        world = at(FeatureLevel.CANARIES - 1);
        assertThatThrownBy(() -> set("env")).hasMessageContainingAll("canary property", "level 5");
    }

    @ParameterizedTest
    @EnumSource(names = {"QUEUE_BOUND", "EXCLUSIVE", "BROADCAST"})
    void otherModesAreRefusedInEitherOrder(GroupMode mode) {
        set("env");
        assertThatThrownBy(() -> join(mode)).hasMessageContaining("--canary-property none");
        set("");
        join(mode);
        assertThatThrownBy(() -> set("env")).hasMessageContaining("has mode " + mode);
    }

    private static World at(int level) {
        World world = new World(level);
        world.form(1);
        RegisterNodeRequest.Builder node = World.registration(1, World.directory(1, 0), "").toBuilder();
        node.getNodeBuilder().setMaxFeatureLevel(level);
        world.ask(ApiKey.REGISTER_NODE, node.build());
        return world;
    }

    private void set(String property) {
        AlterGroupRequest.Builder request = AlterGroupRequest.newBuilder().setGroup("g");
        request.getChangeBuilder().setCanaryProperty(property);
        world.ask(ApiKey.ALTER_GROUP, request.build());
    }

    private void join(String member, String filter) {
        SubscribeRequest.Builder request =
                SubscribeRequest.newBuilder().setGroup("g").setMember(member).setMode(GroupMode.SHARED);
        request.addSubscriptionsBuilder().setTopic("t").setFilter(filter).setCanary(filter.equals(GRAY));
        world.ask(ApiKey.SUBSCRIBE, request.build());
    }

    private void join(GroupMode mode) {
        SubscribeRequest.Builder request =
                SubscribeRequest.newBuilder().setGroup("g").setMember("m").setMode(mode);
        request.addSubscriptionsBuilder().setTopic("t");
        world.ask(ApiKey.SUBSCRIBE, request.build());
    }
}
