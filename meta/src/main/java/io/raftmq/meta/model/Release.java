package io.raftmq.meta.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The releases whose defaults a cluster or a group can have, oldest first. */
public enum Release {
    V0_1_0("0.1.0", 2),
    V0_2_0("0.2.0", 3),
    V0_3_0("0.3.0", 4),
    V0_4_0("0.4.0", 5),
    V0_5_0("0.5.0", 6);

    public static final Release CURRENT = V0_5_0;

    private final String version;
    private final int featureLevel;

    Release(String version, int featureLevel) {
        this.version = version;
        this.featureLevel = featureLevel;
    }

    public String version() {
        return version;
    }

    /** The highest level that it supports. */
    public int featureLevel() {
        return featureLevel;
    }

    public static List<String> versions() {
        return Stream.of(values()).map(Release::version).toList();
    }

    public static Optional<Release> of(String version) {
        return Stream.of(values()).filter(each -> each.version.equals(version)).findFirst();
    }

    /** The release that introduced a feature level. */
    public static Release ofLevel(int level) {
        return Stream.of(values())
                .filter(each -> each.featureLevel >= level)
                .findFirst()
                .orElse(CURRENT);
    }
}
