package io.raftmq.meta.record;

import io.raftmq.client.wire.proto.ConfigOverride;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.SettingOverride;
import io.raftmq.meta.proto.OverrideValue;
import java.util.List;

/** Overrides of node settings, as values of records, state and requests. */
public final class OverrideValues {
    private OverrideValues() {}

    public static OverrideValue of(SettingOverride override) {
        return OverrideValue.newBuilder()
                .setNode(override.node())
                .setKey(override.key())
                .setValue(override.value())
                .build();
    }

    public static SettingOverride from(OverrideValue value) {
        return new SettingOverride(value.getNode(), value.getKey(), value.getValue());
    }

    /** All overrides of the image, in its order. */
    public static List<ConfigOverride> wire(MetadataImage image) {
        return image.overrides().values().stream()
                .map(each -> ConfigOverride.newBuilder()
                        .setNodeId(each.node())
                        .setKey(each.key())
                        .setValue(each.value())
                        .build())
                .toList();
    }
}
