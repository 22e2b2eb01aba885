package io.raftmq.rocketmq.combination;

import io.raftmq.rocketmq.combination.Timeline.Effect;
import io.raftmq.rocketmq.combination.Timeline.Event;
import io.raftmq.rocketmq.combination.TrackedMessage.Delivery;
import io.raftmq.rocketmq.combination.TrackedMessage.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Decides which deviations from exactly one delivery have a cause in the history. */
record Excuses(Timeline timeline, Workload workload) {
    /** How long after a fault clients may still be reconnecting. */
    static final long RECOVERY_MS = 5_000;

    private static final long ACK_MS = 1_000;
    /** A commit is periodic, and waits for earlier messages that fail. */
    private static final long COMMIT_MS = 4_000;

    private static final long SAME_PULL_MS = 100;

    /** Until then a classic client commits only with its pulls, and so only in queues that have had a message for it. */
    private static final long FIRST_PERIODIC_COMMIT_MS = 10_000;
    /** A classic client notices some changes only by a periodic rebalance, or by a pull's timeout. */
    private static final long CLASSIC_RECOVERY_MS = 35_000;

    boolean sendMayFail(TrackedMessage message) {
        return !during(message.sentAt - RECOVERY_MS, message.returnedAt, Effect.FAULT, Effect.DISASTER)
                .isEmpty();
    }

    boolean metBacklogLimit(TrackedMessage message) {
        return message.kind != Kind.CANCELLATION
                && !during(message.sentAt - ACK_MS, message.returnedAt, Effect.BACKLOG_LIMIT)
                        .isEmpty();
    }

    /** An attempt that the producer gave up can arrive after its next send. */
    boolean mayArriveLate(TrackedMessage message) {
        return !message.isAcknowledged() || maxCopies(message) > 1;
    }

    boolean mayBeLost(TrackedMessage message) {
        return !during(message.sentAt, message.returnedAt, Effect.DISASTER).isEmpty();
    }

    /** A native or HTTP send is stored once. RocketMQ's clients make three attempts. */
    int maxCopies(TrackedMessage message) {
        boolean retries = message.protocol == Protocol.CLASSIC || message.protocol == Protocol.GRPC;
        return retries && sendMayFail(message) ? 3 : 1;
    }

    /**
     * After a takeover, an outstanding message whose retention is over reaches a classic consumer through the retry topic. It loses
     * its place in the order.
     */
    boolean cameAsCopy(TrackedMessage message) {
        return workload.plan.has(Feature.RETENTION)
                && !workload.plan.consumer().commitsOffsets()
                && message.deliveries.stream()
                        .anyMatch(delivery -> delivery.consumer().isClassic()
                                && delivery.time() > message.sentAt + Workload.RETENTION.toMillis());
    }

    List<Event> resets() {
        return during(0, Timeline.NEVER, Effect.RESET);
    }

    /** The number of events at which the message was delivered but perhaps not yet acknowledged or committed. */
    long interruptions(TrackedMessage message) {
        return message.deliveries.stream()
                .flatMap(this::interruptions)
                .distinct()
                .count();
    }

    /** How often one stored copy may be processed. An event can change a leader twice: when it begins and when it ends. */
    long maxSuccesses(TrackedMessage message) {
        long interruptions = message.deliveries.stream()
                .limit(Math.max(0, message.deliveries.size() - 1))
                .flatMap(this::interruptions)
                .distinct()
                .count();
        long noticed = workload.plan.anyConsumer(ConsumerKind::isClassic) ? CLASSIC_RECOVERY_MS : RECOVERY_MS;
        return 1
                + during(message.sentAt - noticed, Timeline.NEVER, Effect.RESET).size()
                + 2 * interruptions;
    }

    private Stream<Event> interruptions(Delivery delivery) {
        long time = delivery.time();
        if (!delivery.consumer().commitsOffsets()) {
            return Stream.concat(
                    during(time - RECOVERY_MS, time + ACK_MS, Effect.FAULT, Effect.DISASTER).stream(),
                    during(time, time + ACK_MS, Effect.PLANNED).stream());
        }
        boolean classic = delivery.consumer().isClassic();
        // The offset of split queues is that of the slowest filter.
        long committed = workload.splitsQueues() ? Timeline.NEVER : time + COMMIT_MS;
        return Stream.concat(
                during(
                        time - (classic ? CLASSIC_RECOVERY_MS : RECOVERY_MS),
                        committed,
                        Effect.FAULT,
                        Effect.DISASTER,
                        Effect.PLANNED,
                        Effect.REBALANCE)
                        .stream(),
                // A promotion moves a classic group back to before its lost retries.
                classic ? during(time, Timeline.NEVER, Effect.DISASTER).stream() : Stream.empty());
    }

    /** When a classic group has surely committed in each queue. The pull that follows the first delivery carries no offset yet. */
    long firstCommit(List<TrackedMessage> messages) {
        long[] times = messages.stream()
                .flatMap(message -> message.deliveries.stream().limit(1))
                .mapToLong(Delivery::time)
                .sorted()
                .toArray();
        long first = times.length == 0 ? 0 : times[0];
        return Arrays.stream(times)
                .filter(time -> workload.plan.partitions() == 1 && time > first + SAME_PULL_MS)
                .map(time -> time + COMMIT_MS)
                .reduce(first + FIRST_PERIODIC_COMMIT_MS, Math::min);
    }

    /**
     * The ledger has no record of a message if its leader changed before the first commit, if a reset ended among its neighbors, or
     * if a classic retry of a neighbor was taken over after a reset.
     */
    boolean mayBeUnknown(TrackedMessage message, long firstCommit) {
        boolean leavesRetries = workload.plan.consumer().isClassic() && workload.plan.has(Feature.TAKEOVER);
        return (workload.plan.consumer().isClassic()
                        && message.sentAt < firstCommit
                        && !during(message.sentAt, firstCommit, Effect.FAULT, Effect.PLANNED)
                                .isEmpty())
                || ((workload.plan.has(Feature.RETENTION) || leavesRetries)
                        && !during(message.sentAt, Timeline.NEVER, Effect.RESET).isEmpty())
                || (workload.plan.anyConsumer(ConsumerKind::isClassic)
                        && !during(message.sentAt, Timeline.NEVER, Effect.DISASTER)
                                .isEmpty());
    }

    private List<Event> during(long from, long to, Effect... effects) {
        return timeline.during(workload.plan.name(), from, to, effects);
    }
}
