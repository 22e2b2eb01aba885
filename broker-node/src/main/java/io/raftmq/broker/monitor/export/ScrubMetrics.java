package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftmq.store.raft.Scrubber;
import java.util.function.ToDoubleFunction;

/** The metrics of the scrub, and of repairs from peers. */
final class ScrubMetrics {
    private ScrubMetrics() {}

    static void register(MeterRegistry registry, Scrubber scrubber) {
        FeatureCounts<Scrubber> counts = new FeatureCounts<>(registry, scrubber, "raftmq.", "");
        counts.add("scrub.read.bytes", "Bytes read by scrub passes", Scrubber::bytesRead);
        counts.add("entries.repaired", "Corrupt log entries replaced by a peer's copy", Scrubber::entriesRepaired);
        gauge(
                registry,
                scrubber,
                "raftmq.scrub.age.seconds",
                "Time since the last full scrub pass ended or, before the first pass, since scrubbing was"
                        + " first enabled",
                s -> s.age().toSeconds());
        gauge(
                registry,
                scrubber,
                "raftmq.entries.unrepairable",
                "Corrupt log entries that no peer could supply so far",
                s -> s.unrepairedEntries().size());
        gauge(
                registry,
                scrubber,
                "raftmq.scrub.corrupt.files",
                "State files or vote journals that the latest scrub pass found corrupt and could not repair",
                s -> s.corruptFiles().size());
    }

    private static void gauge(
            MeterRegistry registry, Scrubber scrubber, String name, String help, ToDoubleFunction<Scrubber> value) {
        Gauge.builder(name, scrubber, value).description(help).register(registry);
    }
}
