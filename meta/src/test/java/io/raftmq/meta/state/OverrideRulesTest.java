package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterConfigRequest;
import io.raftmq.client.wire.proto.ConfigChange;
import io.raftmq.meta.model.SettingOverride;
import io.raftmq.meta.proto.FeatureLevelRaised;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.proto.NodeRemoved;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.OverrideValues;
import java.util.List;
import org.junit.jupiter.api.Test;

class OverrideRulesTest {
    private final World world = new World(FeatureLevel.SUPPORTED);

    private AlterConfigRequest change(int node, String key, String value) {
        return AlterConfigRequest.newBuilder()
                .setNodeId(node)
                .addChanges(ConfigChange.newBuilder().setKey(key).setValue(value))
                .addAllCheckedAgainst(OverrideValues.wire(world.image))
                .build();
    }

    @Test
    void overridesAreStoredOnlyAsCheckedAndLeaveWithTheirNode() {
        world.form(2);
        refused(ErrorCode.FEATURE_LEVEL, () -> world.ask(ApiKey.ALTER_CONFIG, change(0, "a", "1")));
        world.commit(List.of(MetaRecord.newBuilder()
                .setFeatureLevelRaised(FeatureLevelRaised.newBuilder().setLevel(3))
                .build()));
        refused(ErrorCode.UNKNOWN_NODE, () -> world.ask(ApiKey.ALTER_CONFIG, change(9, "a", "1")));

        AlterConfigRequest first = change(0, "a", "1");
        AlterConfigRequest concurrent = change(2, "b", "2");
        world.ask(ApiKey.ALTER_CONFIG, first);
        world.ask(ApiKey.ALTER_CONFIG, first);
        refused(ErrorCode.BUSY, () -> world.ask(ApiKey.ALTER_CONFIG, concurrent));
        world.ask(ApiKey.ALTER_CONFIG, change(2, "b", "2"));
        assertThat(ImageStore.load(world.state, FeatureLevel.SUPPORTED)
                        .overrides()
                        .values())
                .containsExactly(new SettingOverride(0, "a", "1"), new SettingOverride(2, "b", "2"));

        world.commit(List.of(MetaRecord.newBuilder()
                .setNodeRemoved(NodeRemoved.newBuilder().setId(2))
                .build()));
        assertThat(ImageStore.load(world.state, FeatureLevel.SUPPORTED)
                        .overrides()
                        .values())
                .containsExactly(new SettingOverride(0, "a", "1"));
    }
}
