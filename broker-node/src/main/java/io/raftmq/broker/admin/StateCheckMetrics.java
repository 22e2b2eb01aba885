package io.raftmq.broker.admin;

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
                "Checks in which the state of a replica here was compared with others",
                CheckCounters::checks);
        counts.add("mismatches", "Of these, checks in which the replicas differed", CheckCounters::mismatches);
        counts.add(
                "checks.incomplete", "Checks led here in which a voter delivered no hash", CheckCounters::incomplete);
        counts.add("hashed.bytes", "Bytes of state hashed for checks", CheckCounters::hashedBytes);
    }
}
