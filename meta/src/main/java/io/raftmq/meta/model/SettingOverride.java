package io.raftmq.meta.model;

/**
 * A node setting that takes precedence over the nodes' own configuration. The metadata does not check it.
 *
 * @param node the node it is for, or {@link #ALL_NODES}
 */
public record SettingOverride(int node, String key, String value) {
    public static final int ALL_NODES = 0;

    /** A backup holds this override, because it decides whether messages are kept. */
    public static final SettingOverride KEEP_UNCONSUMED = new SettingOverride(ALL_NODES, "disk.full.policy", "refuse");

    /** A backup holds this one too, because it decides which topics clients reach. */
    public static final SettingOverride NAMESPACES = new SettingOverride(ALL_NODES, "rocketmq.namespaces", "true");

    /** Its key in the image. */
    public String id() {
        return node + ":" + key;
    }
}
