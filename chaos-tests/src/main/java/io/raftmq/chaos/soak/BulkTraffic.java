package io.raftmq.chaos.soak;

import io.raftmq.chaos.checker.Findings;
import io.raftmq.chaos.checker.LivenessChecker;
import io.raftmq.chaos.cluster.ClusterException;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.nemesis.Traffic;
import io.raftmq.chaos.workload.BulkWorkload;
import io.raftmq.chaos.workload.LogWorkload;
import io.raftmq.chaos.workload.Workload;
import java.time.Duration;
import java.util.List;

/** The workloads of a round as replication faults see them, and the liveness verdict on those that send without a pause. */
final class BulkTraffic implements Traffic {
    /** At full speed an election and a catch-up of 64 MiB take a few seconds. */
    private static final Duration BOUND = Duration.ofSeconds(30);

    private static final long BETWEEN_CHECKS_NANOS = 1_000_000_000;

    private final BulkWorkload bulk;
    private final List<Workload> steady;
    private final History health;
    private long checked = System.nanoTime();

    /** @param health where a {@link HealthWatch} records */
    BulkTraffic(BulkWorkload bulk, List<Workload> workloads, History health) {
        this.bulk = bulk;
        this.steady = workloads.stream()
                .filter(workload -> workload instanceof BulkWorkload || workload instanceof LogWorkload)
                .toList();
        this.health = health;
    }

    /** The topics whose liveness is judged. */
    List<String> judgedTopics() {
        return steady.stream().flatMap(workload -> workload.topics().stream()).toList();
    }

    /** Of everything so far. */
    Findings liveness() {
        Findings all = new Findings();
        for (Workload workload : steady) {
            all.addAll(LivenessChecker.check(
                    workload.topics().get(0), workload.history().events(), health.events(), BOUND));
        }
        return all;
    }

    @Override
    public void requireLiveness() {
        long now = System.nanoTime();
        if (now - checked > BETWEEN_CHECKS_NANOS && !isServedSince(now - BOUND.toNanos())) {
            checked = now;
            if (!liveness().clean()) {
                throw new ClusterException("a partition with a healthy quorum is unavailable; ending the round");
            }
        }
    }

    @Override
    public boolean isServedSince(long moment) {
        return steady.stream().allMatch(workload -> workload.isServedSince(moment));
    }

    @Override
    public int lagMib() {
        return BulkWorkload.lagMib();
    }

    @Override
    public String topic() {
        return bulk.topics().get(0);
    }

    @Override
    public int append(int partition, int mebibytes) {
        return bulk.append(partition, mebibytes);
    }

    @Override
    public List<Marked> preloaded(int partition) {
        return bulk.preloaded(partition).stream()
                .map(stored -> new Marked(stored.offset(), stored.marker(), BulkWorkload.BODY_BYTES))
                .toList();
    }

    @Override
    public boolean readsBack(int partition, Marked message) {
        return bulk.readsBack(partition, new BulkWorkload.Stored(message.offset(), message.marker()));
    }
}
