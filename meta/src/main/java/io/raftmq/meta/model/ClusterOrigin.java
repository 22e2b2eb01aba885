package io.raftmq.meta.model;

import java.util.Optional;

/**
 * The release that a cluster comes from, and whose defaults it keeps. Releases before 0.4.0 did not record it and always applied their
 * own defaults, so it is inferred from the feature levels until a change of those makes the leader record it.
 */
public final class ClusterOrigin {
    /** The node setting that chooses other defaults. */
    public static final String SETTING = "defaults.release";

    /** The origin must be stored below level 5 too, so it is an override, which older nodes can replay. No request can change this key. */
    public static final String KEY = "defaults.origin";

    private ClusterOrigin() {}

    public static Release of(MetadataImage image) {
        return override(image, KEY).orElseGet(() -> inferred(image));
    }

    /** The release that an operator chose for the whole cluster, or else the origin. */
    public static Release defaults(MetadataImage image) {
        return override(image, SETTING).orElseGet(() -> of(image));
    }

    private static Release inferred(MetadataImage image) {
        return Release.ofLevel(image.nodes().values().stream()
                .filter(Node::registered)
                .mapToInt(Node::maxFeatureLevel)
                .filter(level -> level < Release.V0_4_0.featureLevel())
                .min()
                .orElse(image.featureLevel()));
    }

    private static Optional<Release> override(MetadataImage image, String key) {
        return Optional.ofNullable(image.overrides().get(new SettingOverride(SettingOverride.ALL_NODES, key, "").id()))
                .flatMap(override -> Release.of(override.value()));
    }
}
