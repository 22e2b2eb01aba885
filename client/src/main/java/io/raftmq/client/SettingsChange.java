package io.raftmq.client;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A change to the overrides of node settings. All of it takes effect, or none.
 *
 * @param nodeId the node, or null for the overrides that apply to all nodes
 * @param set values by key, written as in a configuration file
 * @param unset the keys whose overrides are removed
 * @param force whether to make the change even if it deletes messages or refuses sends or connections at once
 */
public record SettingsChange(@Nullable Integer nodeId, Map<String, String> set, Set<String> unset, boolean force) {
    public SettingsChange {
        if (nodeId != null && nodeId < 1) {
            throw new IllegalArgumentException("node ids start at 1, not " + nodeId);
        }
        set = Map.copyOf(set);
        unset = Set.copyOf(unset);
    }

    /** Returns a change that overrides these settings on all nodes. */
    public static SettingsChange setting(Map<String, String> values) {
        return new SettingsChange(null, values, Set.of(), false);
    }

    /** Returns a change that removes these cluster-wide overrides. */
    public static SettingsChange unsetting(Set<String> keys) {
        return new SettingsChange(null, Map.of(), keys, false);
    }

    /** Returns the same change for one node's own overrides. */
    public SettingsChange onNode(int id) {
        return new SettingsChange(id, set, unset, force);
    }
}
