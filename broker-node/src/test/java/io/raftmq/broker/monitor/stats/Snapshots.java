package io.raftmq.broker.monitor.stats;

import io.raftmq.meta.model.MetadataImage;
import java.util.Map;

/** Snapshots for the tests of other packages. */
public final class Snapshots {

    private Snapshots() {}

    /** The cluster when no node has reported. */
    public static ClusterStats withoutReports(MetadataImage image) {
        return new SnapshotBuilder(image, Baseline.NONE, System.currentTimeMillis()).build(Map.of(), Map.of());
    }
}
