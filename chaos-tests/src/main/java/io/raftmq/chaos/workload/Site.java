package io.raftmq.chaos.workload;

import io.raftmq.chaos.history.History;
import io.raftmq.client.RaftMqClient;
import java.time.Duration;
import java.util.Random;

/**
 * Where and how the workloads of one run work.
 *
 * @param bootstrap the cluster's address
 * @param nameServers its address for RocketMQ clients, if it serves them
 * @param grpcEndpoints likewise for RocketMQ's gRPC clients
 * @param run part of every name, so that runs on one cluster do not meet
 * @param seed of everything that is drawn
 * @param epoch the beginning of all histories, in {@link System#nanoTime()}
 * @param pace operations a second of each workload, roughly
 * @param maxEvents that one history holds
 * @param clocksDiffer whether the clocks of the cluster's nodes may be apart
 */
public record Site(
        String bootstrap,
        String nameServers,
        String grpcEndpoints,
        String run,
        long seed,
        long epoch,
        int pace,
        int maxEvents,
        boolean clocksDiffer) {
    /** Partitions of every topic: one led by each node of a small cluster. */
    public static final int PARTITIONS = 3;

    /** A lease's time may be its entry's, 100 ms older, and the cluster's clock may jump a little ahead with the next leader. */
    static final Duration SLACK = Duration.ofMillis(250);

    String topic(String workload) {
        return "chaos-" + workload + "-" + run;
    }

    String group(String workload) {
        return "chaos-" + workload + "-" + run;
    }

    History newHistory() {
        return new History(maxEvents, System::nanoTime, epoch);
    }

    RaftMqClient newClient() {
        return RaftMqClient.connect(bootstrap);
    }

    Random random(String of) {
        return new Random(seed * 31 + of.hashCode());
    }

    /** For how long a lease surely keeps others away, from when it was asked for. */
    Duration surelyHeld(Duration lease) {
        // A leader that approaches the voters' clocks lets time go a sixteenth faster.
        Duration shortest = clocksDiffer ? lease.multipliedBy(15).dividedBy(16) : lease;
        return shortest.minus(SLACK);
    }

    /** Nanoseconds from one operation to the next of each of {@code workers} that share the pace. */
    long nanosPerStep(int workers) {
        return workers * 1_000_000_000L / Math.max(1, pace);
    }
}
