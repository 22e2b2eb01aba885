package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftmq.store.check.CheckCounters;

/** The metrics of the comparison of replicas' states. */
final class StateCheckMetrics {
    private StateCheckMetrics() {}

    static void register(MeterRegistry registry, NodeView node) {
        FeatureCounts<CheckCounters> counts =
                new FeatureCounts<>(registry, node.store().stateChecks().counters(), "raftmq.state.", "");
        counts.add(
                "checks",
                "State checks that compared a replica on this node with other replicas",
                CheckCounters::checks);
        counts.add("mismatches", "State checks that found a mismatch between replicas", CheckCounters::mismatches);
        counts.add(
                "checks.incomplete",
                "State checks led by this node in which a voter returned no hash",
                CheckCounters::incomplete);
        counts.add("hashed.bytes", "Bytes of state hashed for checks", CheckCounters::hashedBytes);
    }
}
