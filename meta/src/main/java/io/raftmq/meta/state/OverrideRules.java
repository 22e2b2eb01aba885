package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterConfigRequest;
import io.raftmq.client.wire.proto.AlterConfigResponse;
import io.raftmq.client.wire.proto.ConfigChange;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.model.ClusterOrigin;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Release;
import io.raftmq.meta.model.SettingOverride;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.OverrideValues;
import java.util.ArrayList;
import java.util.List;

/** Decides about overrides of node settings. Their meaning is checked by the nodes, before the request gets here. */
final class OverrideRules {
    static final int MAX_OVERRIDES = 1_000;
    private static final int RETRY_MS = 50;

    private OverrideRules() {}

    static Decision alter(AlterConfigRequest request, MetadataImage image) {
        Bounds.level("overriding a setting", FeatureLevel.LIVE_CHANGES, image);
        int node = request.getNodeId();
        if (node != SettingOverride.ALL_NODES && image.node(node).isEmpty()) {
            throw new MetaException(ErrorCode.UNKNOWN_NODE, "the cluster has no node " + node);
        }
        Bounds.atMost("changes", request.getChangesCount(), MAX_OVERRIDES);
        List<MetaRecord> records = new ArrayList<>();
        for (ConfigChange change : request.getChangesList()) {
            SettingOverride wanted = new SettingOverride(
                    node,
                    Bounds.id("a key", change.getKey()),
                    change.hasValue() ? Bounds.id("a value", change.getValue()) : "");
            if (change.hasValue() && wanted.key().equals(SettingOverride.NAMESPACES.key())) {
                Bounds.level(wanted.key(), FeatureLevel.NAMESPACES, image);
                Bounds.check(
                        node == SettingOverride.ALL_NODES,
                        wanted.key() + " must be the same on all nodes; leave out --node");
            }
            if (wanted.key().equals(ClusterOrigin.SETTING)) {
                DefaultsRules.checkKnownToAllNodes(Release.of(wanted.value()).orElse(null), image);
            }
            SettingOverride now = image.overrides().get(wanted.id());
            if (!wanted.value().equals(now == null ? "" : now.value())) {
                records.add(MetaRecord.newBuilder()
                        .setOverrideChanged(OverrideValues.of(wanted))
                        .build());
            }
        }
        // Two changes that are valid one by one need not be valid together.
        if (!records.isEmpty() && !request.getCheckedAgainstList().equals(OverrideValues.wire(image))) {
            throw MetaException.later(ErrorCode.BUSY, "another setting was changed at the same time; retry", RETRY_MS);
        }
        Bounds.atMost("overrides", Changes.preview(image, records).overrides().size(), MAX_OVERRIDES, Limit.OVERRIDES);
        return new Decision(records, after -> AlterConfigResponse.getDefaultInstance());
    }
}
