package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftmq.broker.metrics.ClaimCounters;

/** The metrics of claims. */
final class ClaimMetrics {
    private ClaimMetrics() {}

    static void register(MeterRegistry registry, ClaimCounters claims) {
        FeatureCounts<ClaimCounters> counts =
                new FeatureCounts<>(registry, claims, "raftmq.claims.", FeatureCounts.LED_HERE);
        counts.add("granted", "Claims granted", ClaimCounters::grants);
        counts.add(
                "in.progress",
                "Claim requests refused because another consumer holds the claim",
                ClaimCounters::inProgress);
        counts.add("already.done", "Claim requests for keys that were already processed", ClaimCounters::alreadyDone);
        counts.add("renewed", "Claims renewed", ClaimCounters::renewals);
        counts.add("succeeded", "Claims recorded as succeeded", ClaimCounters::successes);
        counts.add("released", "Claims released", ClaimCounters::releases);
        counts.add("lost", "Requests from holders that had lost their claim", ClaimCounters::losses);
    }
}
