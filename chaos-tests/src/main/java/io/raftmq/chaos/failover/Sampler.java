package io.raftmq.chaos.failover;

import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.workload.Topics;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicDescription.Partition;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Takes leaders away under load, one at a time, and measures how long their partitions acknowledge nothing. */
final class Sampler implements AutoCloseable {
    private static final Duration BACK = Duration.ofMinutes(2);
    /** What the metadata say of leaders is true, and followers have caught up. */
    private static final long REST_NANOS = 1_500_000_000L;

    private static final long BALANCE_NANOS = 6_000_000_000L;

    private final ProcessCluster cluster;
    private final RaftMqClient client;
    private final String topic = "failover-" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);
    private final Set<Integer> all;
    private final GapMeter meter;
    private final SteadySender sender;
    /** How many of each kind were taken; the nodes that lead fail in rotation. */
    private final Map<LeaderLoss, Integer> samples = new EnumMap<>(LeaderLoss.class);

    /** Begins to send to a cluster that is whole. */
    Sampler(ProcessCluster cluster, int partitions, int perSecond) {
        this.cluster = cluster;
        this.all = IntStream.range(0, partitions).boxed().collect(Collectors.toUnmodifiableSet());
        this.client = RaftMqClient.connect(cluster.bootstrap());
        Topics.create(client, topic, partitions);
        this.meter = new GapMeter(partitions, System.nanoTime());
        this.sender = new SteadySender(client, topic, partitions, perSecond, meter);
    }

    /** One sample: the longest gap between two acknowledgements of a partition whose leader goes, in milliseconds. */
    long sample(LeaderLoss loss) {
        awaitWhole();
        awaitPreferredLeaders();
        LockSupport.parkNanos(REST_NANOS);
        Map<Integer, Set<Integer>> led = Topics.partitions(client, topic).stream()
                .collect(Collectors.groupingBy(
                        Partition::leader, TreeMap::new, Collectors.mapping(Partition::partition, Collectors.toSet())));
        Map.Entry<Integer, Set<Integer>> victim =
                List.copyOf(led.entrySet()).get(samples.merge(loss, 1, Integer::sum) % led.size());
        int node = victim.getKey();
        meter.begin(System.nanoTime());
        loss.take(cluster, node);
        long taken = System.nanoTime();
        // Otherwise the gap would include the wait for the next send, which grows with the partition count.
        victim.getValue().forEach(sender::sendOne);
        awaitAcks(victim.getValue(), taken, loss + " of node " + node);
        long gap = meter.longestNanos(victim.getValue());
        loss.giveBack(cluster, node);
        return gap / 1_000_000;
    }

    private void awaitWhole() {
        for (int node = 1; node <= cluster.size(); node++) {
            cluster.awaitReady(node);
        }
        Deadline.await(BACK, () -> Topics.hasLeaders(client, topic), () -> "a leader for each partition");
        awaitAcks(all, System.nanoTime(), "recovery");
    }

    /** So that no sample meets leadership transfers. Not for long: a node that fails again and again is given nothing back. */
    private void awaitPreferredLeaders() {
        long deadline = System.nanoTime() + BALANCE_NANOS;
        while (System.nanoTime() - deadline < 0
                && Topics.partitions(client, topic).stream()
                        .anyMatch(each -> each.leader() != each.replicas().get(0))) {
            LockSupport.parkNanos(BALANCE_NANOS / 50);
        }
    }

    private void awaitAcks(Set<Integer> partitions, long since, String after) {
        Deadline.await(
                BACK,
                () -> meter.servedSince(partitions, since),
                () -> "acknowledgements of " + partitions + " after " + after);
    }

    @Override
    public void close() {
        sender.close();
        client.close();
    }
}
