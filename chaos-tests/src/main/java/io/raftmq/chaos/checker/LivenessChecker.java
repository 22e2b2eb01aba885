package io.raftmq.chaos.checker;

import io.raftmq.chaos.checker.Anomaly.Kind;
import io.raftmq.chaos.history.Event;
import io.raftmq.chaos.history.Event.SendAcknowledged;
import io.raftmq.chaos.history.Event.SendInvoked;
import io.raftmq.chaos.history.Event.SendRefused;
import io.raftmq.chaos.history.Event.SendUnknown;
import io.raftmq.chaos.history.HealthEvent.Placement;
import io.raftmq.chaos.history.HealthEvent.Sampled;
import io.raftmq.chaos.history.Stamp;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A partition with a healthy majority acknowledges sends within a bound. It needs a majority of its voters, during a move of its
 * targets too, and of the metadata group, through which clients find it. Which fault came before does not matter.
 *
 * <p>The bound is not wall-clock time, so that a slow machine is not accused. Time is charged from one health sample to the next,
 * and only while a send is waiting and the majority answers status requests. A late sample is charged as a punctual one, and all
 * time is scaled by the share of the processors that the machine gives a process.
 */
public final class LivenessChecker {
    /** A longer gap between two samples means that the observer itself was not running. */
    private static final long LONGEST_STEP_NANOS = 1_000_000_000;

    private final String topic;
    private final long boundNanos;
    private final Map<Integer, Outage> outages = new HashMap<>();
    private final Map<Stamp, Integer> inFlight = new HashMap<>();
    private final Findings findings = new Findings();

    private LivenessChecker(String topic, Duration bound) {
        this.topic = topic;
        this.boundNanos = bound.toNanos();
    }

    /**
     * Reports each outage that exceeded the bound, once.
     *
     * @param sends the history of a workload that sends to the topic
     * @param health a history with {@link Sampled} events, on the same clock
     */
    public static Findings check(String topic, List<Event> sends, List<Event> health, Duration bound) {
        LivenessChecker checker = new LivenessChecker(topic, bound);
        int next = 0;
        for (Event event : health) {
            if (event instanceof Sampled sample) {
                while (next < sends.size() && sends.get(next).nanos() <= sample.nanos()) {
                    checker.send(sends.get(next++));
                }
                checker.sample(sample);
            }
        }
        return checker.findings;
    }

    private void send(Event event) {
        if (event instanceof SendInvoked e) {
            inFlight.put(e.stamp(), e.partition());
            outage(e.partition()).waiting++;
        } else if (event instanceof SendAcknowledged e) {
            ended(e.stamp(), true);
        } else if (event instanceof SendRefused e) {
            ended(e.stamp(), false);
        } else if (event instanceof SendUnknown e) {
            ended(e.stamp(), false);
        }
    }

    private void ended(Stamp stamp, boolean acknowledged) {
        Integer partition = inFlight.remove(stamp);
        if (partition != null) {
            Outage outage = outage(partition);
            outage.waiting--;
            outage.failed = !acknowledged;
            if (acknowledged) {
                outage.reset();
            }
        }
    }

    private void sample(Sampled sample) {
        for (Placement placement : sample.partitions()) {
            if (placement.topic().equals(topic)) {
                judge(sample, placement, outage(placement.partition()));
            }
        }
    }

    private void judge(Sampled sample, Placement placement, Outage outage) {
        boolean asked = outage.waiting > 0 || outage.failed;
        outage.failed = false;
        if (!hasQuorum(sample, placement, sample.healthy(), sample.healthy())) {
            outage.reset();
            return;
        }
        Set<Integer> serving = new TreeSet<>(placement.started());
        serving.retainAll(sample.healthy());
        if (!asked || !hasQuorum(sample, placement, serving, sample.responsive())) {
            outage.previous = Outage.NONE;
            return;
        }
        outage.charge(sample);
        if (outage.charged > boundNanos && !outage.reported) {
            outage.reported = true;
            findings.add(Kind.UNAVAILABLE, describe(sample, placement, outage, serving));
        }
    }

    private static String describe(Sampled sample, Placement placement, Outage outage, Set<Integer> serving) {
        String moving = placement.targets().isEmpty() ? "" : " (moving to " + new TreeSet<>(placement.targets()) + ")";
        return "partition " + placement.partition() + " of " + placement.topic() + " acknowledged nothing from "
                + outage.since / 1_000_000 + " to " + sample.nanos() / 1_000_000 + " ms ("
                + outage.charged / 1_000_000 + " ms at full speed), although its voters are "
                + new TreeSet<>(placement.voters()) + moving + " and nodes " + serving + " were healthy";
    }

    private static boolean hasQuorum(Sampled sample, Placement placement, Set<Integer> replicas, Set<Integer> nodes) {
        return isMajority(replicas, placement.voters())
                && (placement.targets().isEmpty() || isMajority(replicas, placement.targets()))
                && isMajority(nodes, sample.metadataVoters());
    }

    private static boolean isMajority(Set<Integer> nodes, Set<Integer> voters) {
        return voters.stream().filter(nodes::contains).count() > voters.size() / 2;
    }

    private Outage outage(int partition) {
        return outages.computeIfAbsent(partition, absent -> new Outage());
    }

    /** One partition since its last acknowledgement, or since it last lacked a healthy majority. */
    private static final class Outage {
        static final long NONE = Long.MIN_VALUE;

        int waiting;
        /** Whether a send failed since the last sample: one that is refused at once is never seen waiting. */
        boolean failed;

        long since = NONE;
        /** The time of the last sample, if the partition should have served then. */
        long previous = NONE;

        long charged;
        boolean reported;

        void charge(Sampled sample) {
            if (since == NONE) {
                since = sample.nanos();
            }
            if (previous != NONE) {
                charged += (long) (Math.min(sample.nanos() - previous, LONGEST_STEP_NANOS) * sample.speed());
            }
            previous = sample.nanos();
        }

        void reset() {
            since = NONE;
            previous = NONE;
            charged = 0;
            reported = false;
        }
    }
}
