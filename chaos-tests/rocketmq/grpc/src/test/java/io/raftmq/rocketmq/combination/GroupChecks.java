package io.raftmq.rocketmq.combination;

import io.raftmq.client.Admin;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.GroupLedger.Part;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.TopicPartition;
import io.raftmq.rocketmq.combination.TrackedMessage.Delivery;
import io.raftmq.rocketmq.combination.TrackedMessage.Handling;
import io.raftmq.rocketmq.combination.TrackedMessage.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares what a workload sent and its listeners saw with its topic, its dead letters and its ledger. */
final class GroupChecks {
    private static final long CLOCK_STEP_NOTICE_MS = 5_000;
    /** Enough for a dead member's lock, a route poll and a lease to expire one after another. */
    private static final long SETTLE_MS = 150_000;
    /** For work that the ledger does not show, such as the registration of a classic dead letter. */
    private static final long QUIET_MS = 20_000;
    /** Clocks are exchanged in whole milliseconds. */
    private static final long CLOCK_PRECISION_MS = 5;

    private static final int EXAMPLES = 3;

    private final Cluster cluster;
    private final Workload workload;
    private final WorkloadPlan plan;
    private final Excuses excuses;
    private final GroupLedger ledger;
    private final GroupLedger.Counts counts;
    private final List<TrackedMessage> messages;
    private final Map<String, Long> stored;
    private final Map<String, Long> deadLetters;
    private final List<String> violations = new ArrayList<>();

    /** Waits until the group has settled, and reports all its violations. */
    static void run(Cluster cluster, Workload workload) throws InterruptedException {
        Timeline timeline = cluster.timeline;
        long deadline = timeline.now() + SETTLE_MS;
        long busyAt = timeline.now();
        while (true) {
            Thread.sleep(2_000);
            GroupLedger ledger = cluster.admin().groupLedger(workload.plan.name());
            boolean settled = isSettled(cluster.admin(), workload.plan, ledger);
            busyAt = settled ? busyAt : timeline.now();
            boolean last = timeline.now() > Math.min(deadline, busyAt + QUIET_MS);
            if (settled || last) {
                GroupChecks checks = new GroupChecks(cluster, workload, ledger);
                checks.require(settled, "messages, timers or transactions are unfinished: " + ledger);
                checks.checkAll();
                if (last || checks.violations.isEmpty()) {
                    System.out.println("history: " + checks);
                    checks.violations.forEach(timeline::violation);
                    return;
                }
            }
        }
    }

    private static boolean isSettled(Admin admin, WorkloadPlan plan, GroupLedger ledger) {
        return ledger.isComplete()
                && Stream.of(Part.WAITING, Part.IN_FLIGHT, Part.RETRYING)
                        .allMatch(part -> ledger.counts().of(part) == 0)
                && admin.openTransactions(plan.name(), "", 1).isEmpty()
                && IntStream.range(0, plan.partitions())
                        .allMatch(partition -> admin.timers(new TopicPartition(plan.name(), partition), null, 1)
                                .isEmpty());
    }

    private GroupChecks(Cluster cluster, Workload workload, GroupLedger ledger) {
        this.cluster = cluster;
        this.workload = workload;
        this.ledger = ledger;
        plan = workload.plan;
        excuses = new Excuses(cluster.timeline, workload);
        counts = ledger.counts(plan.name());
        messages = workload.traffic.messages();
        try (Stream<MessageView> found = cluster.admin().find(MessageQuery.byTime(plan.name(), null, null))) {
            stored = found.collect(Collectors.groupingBy(MessageView::bodyAsString, Collectors.counting()));
        }
        deadLetters = cluster.admin().deadLetters(plan.name(), DeadLetterFilter.all(), null, 1_000).letters().stream()
                .collect(Collectors.groupingBy(letter -> letter.message().bodyAsString(), Collectors.counting()));
    }

    private void checkAll() {
        checkSends();
        checkLosses();
        checkDeliveries();
        checkOrder();
        checkLedger();
    }

    private void checkSends() {
        none(
                "sends failed without a fault",
                message ->
                        message.failure != null && !excuses.sendMayFail(message) && !excuses.metBacklogLimit(message));
        none("are stored too often", message -> found(message) > excuses.maxCopies(message));
        none(
                "are acknowledged but not stored",
                message -> !plan.has(Feature.RETENTION) && minCopies(message) > found(message));
    }

    private void checkLosses() {
        Predicate<TrackedMessage> missing = message ->
                minCopies(message) > 0 && workload.wants(message) && !message.isProcessed() && !isDead(message);
        long deleted = plan.has(Feature.RETENTION)
                ? counts.of(Part.DELETED_BY_RETENTION) + counts.of(Part.UNKNOWN) + counts.of(Part.SKIPPED)
                : 0;
        deleted += messages.stream().mapToLong(this::lettersAtOtherOffsets).sum();
        atMost(
                deleted,
                "are neither processed nor dead letters",
                missing.and(message -> message.kind != Kind.EXPIRING));
        if (plan.has(Feature.TTL)) {
            atMost(
                    deleted + counts.of(Part.EXPIRED) + counts.of(Part.UNKNOWN),
                    "are neither processed, dead letters nor expired",
                    missing);
        }
        none(
                "are dead letters without cause",
                message -> isDead(message)
                        && message.handling != Handling.FAILS_ALWAYS
                        && excuses.interruptions(message) == 0
                        && !plan.has(Feature.RETENTION));
        if (!plan.has(Feature.RETENTION)) {
            excuses.resets()
                    .forEach(reset -> none(
                            "did not come again after the reset",
                            message -> message.kind != Kind.EXPIRING
                                    && workload.wants(message)
                                    && message.isProcessed()
                                    && message.deliveries.stream()
                                            .allMatch(delivery -> delivery.time() < reset.start())));
        }
    }

    private void checkDeliveries() {
        none(
                "were delivered after a rollback, a cancellation or a replacement",
                message -> isWithdrawn(message) && (found(message) > 0 || !message.deliveries.isEmpty()));
        none(
                "passed a filter that they do not match",
                message -> message.tag.equals(TrackedMessage.UNWANTED_TAG) && !message.deliveries.isEmpty());
        // With a voter out of reach, group time can follow the wrong clock.
        boolean offset = cluster.plan.faults().stream().anyMatch(each -> each.fault() == Fault.CLOCK_OFFSET);
        long tolerance = CLOCK_PRECISION_MS + (offset ? Fault.MAX_CLOCK_OFFSET.toMillis() : 0);
        none(
                "came early",
                message -> !metWrongClocks(message)
                        && message.deliveries.stream()
                                .anyMatch(delivery -> delivery.time() < message.dueAt() - tolerance));
        none(
                "were repeated without cause",
                message ->
                        message.successes().size() > excuses.maxSuccesses(message) * Math.max(1, maxCopies(message)));
    }

    /**
     * Clocks that are all ahead make a delivery time look past, also for a leader that is elected then and takes the step for an outage.
     * A partition that has missed their correction stays ahead while one of two reachable voters has a wrong clock.
     */
    private boolean metWrongClocks(TrackedMessage message) {
        long from = message.sentAt - CLOCK_STEP_NOTICE_MS;
        return occurred(Fault.ALL_CLOCKS_STEP, from, message.dueAt())
                || (occurred(Fault.ALL_CLOCKS_STEP, 0, from) && occurred(Fault.CLOCK_STEP, from, message.dueAt()));
    }

    private boolean occurred(Fault fault, long from, long to) {
        return cluster.timeline.during(plan.name(), from, to, Timeline.Effect.FAULT).stream()
                .anyMatch(event -> event.name().startsWith(fault.name()));
    }

    /** No FIFO message is first delivered before its predecessor has been processed. A concurrent classic listener keeps no order. */
    private void checkOrder() {
        if (plan.consumer() == ConsumerKind.CLASSIC) {
            return;
        }
        Map<String, TrackedMessage> previous = new HashMap<>();
        for (TrackedMessage message : messages) {
            if (message.kind != Kind.FIFO || message.deliveries.isEmpty()) {
                continue;
            }
            String key = message.messageGroup() + (workload.splitsQueues() ? message.tag + message.gray : "");
            TrackedMessage earlier = previous.get(key);
            Delivery first = message.deliveries.get(0);
            if (earlier != null
                    && first.consumer() != ConsumerKind.CLASSIC
                    && first.sequence() < earlier.successes().get(0).sequence()) {
                require(false, message + " overtook " + earlier);
            }
            if (message.isAcknowledged()
                    && message.isProcessed()
                    && workload.wants(message)
                    && !isDead(message)
                    && !excuses.cameAsCopy(message)) {
                previous.put(key, message);
            }
        }
    }

    /** The parts add up to the total, so upper bounds on all of them leave no room for a wrong count. */
    private void checkLedger() {
        require(ledger.isBalanced(), "the ledger does not add up: " + ledger);
        long least = messages.stream().mapToLong(this::minCopies).sum();
        long most = copies(message -> true);
        require(
                least <= counts.total() && counts.total() <= most,
                "the ledger's total should be from " + least + " to " + most + ": " + counts);
        long firstCommit = excuses.firstCommit(messages);
        for (Part part : Part.values()) {
            long bound = copies(message -> switch (part) {
                case ACKNOWLEDGED ->
                    message.successes().stream()
                            .anyMatch(delivery -> !delivery.consumer().commitsOffsets());
                case COMMITTED -> plan.anyConsumer(ConsumerKind::commitsOffsets);
                case FILTERED -> !workload.wants(message);
                case EXPIRED -> message.kind == Kind.EXPIRING;
                case DEAD_LETTERED -> isDead(message);
                case DELETED_BY_RETENTION -> plan.has(Feature.RETENTION);
                // A reset to the earliest message passes the retries that have outlived their retention.
                case SKIPPED -> plan.has(Feature.RETENTION) && plan.has(Feature.RESET);
                case UNKNOWN -> excuses.mayBeUnknown(message, firstCommit);
                default -> false;
            });
            if (part == Part.DEAD_LETTERED) {
                bound += messages.stream().mapToLong(this::unmatchedLetters).sum();
            }
            require(counts.of(part) <= bound, "the ledger should have at most " + bound + " " + part + ": " + counts);
        }
    }

    /**
     * A consumer's own copy names its original only by a RocketMQ producer's id, which two messages can share. Once the original is
     * deleted, a repeated failure cannot be told from a second message, so both letters are kept and counted. The same holds
     * for any copy whose original a promotion has lost, since other messages get its offset, and for two retries of one deleted
     * message that a successor takes over.
     */
    private long unmatchedLetters(TrackedMessage message) {
        boolean ambiguous = plan.has(Feature.RETENTION)
                && plan.anyConsumer(ConsumerKind::isClassic)
                && (message.protocol == Protocol.CLASSIC
                        || message.protocol == Protocol.GRPC
                        || excuses.mayBeLost(message)
                        || (plan.consumer().isClassic() && plan.has(Feature.TAKEOVER)));
        return ambiguous
                ? Math.min(deadLetters.getOrDefault(message.body(), 1L), excuses.maxSuccesses(message)) - 1
                : 0;
    }

    /** A letter whose original a promotion has lost takes a deleted message's offset, which then counts as dead-lettered. */
    private long lettersAtOtherOffsets(TrackedMessage message) {
        return plan.has(Feature.RETENTION) && plan.anyConsumer(ConsumerKind::isClassic) && excuses.mayBeLost(message)
                ? deadLetters.getOrDefault(message.body(), 0L)
                : 0;
    }

    /** Whether the message must never get an offset. */
    private boolean isWithdrawn(TrackedMessage message) {
        return switch (message.kind) {
            case ROLLED_BACK, CANCELLATION -> true;
            case SUPERSEDED ->
                message.partner.isAcknowledged()
                        && message.partner.returnedAt
                                < message.dueAt() - Fault.MAX_CLOCK_OFFSET.toMillis() - CLOCK_PRECISION_MS
                        && !metWrongClocks(message)
                        && !excuses.mayArriveLate(message)
                        && !excuses.mayBeLost(message.partner);
            default -> false;
        };
    }

    private long found(TrackedMessage message) {
        return stored.getOrDefault(message.body(), 0L);
    }

    /** How many offsets the message has had at least. */
    private long minCopies(TrackedMessage message) {
        boolean replaceable = message.kind == Kind.SUPERSEDED
                || (message.kind == Kind.REPLACEMENT && excuses.mayArriveLate(message.partner));
        boolean certain = !isWithdrawn(message)
                && ((message.isAcknowledged() && !replaceable) || !message.deliveries.isEmpty())
                && !excuses.mayBeLost(message);
        return Math.max(found(message), certain ? 1 : 0);
    }

    private long maxCopies(TrackedMessage message) {
        return plan.has(Feature.RETENTION) && !isWithdrawn(message) ? excuses.maxCopies(message) : found(message);
    }

    private long copies(Predicate<TrackedMessage> which) {
        return messages.stream().filter(which).mapToLong(this::maxCopies).sum();
    }

    private boolean isDead(TrackedMessage message) {
        return deadLetters.containsKey(message.body());
    }

    private void none(String what, Predicate<TrackedMessage> which) {
        atMost(0, what, which);
    }

    private void atMost(long allowed, String what, Predicate<TrackedMessage> which) {
        List<TrackedMessage> found = messages.stream().filter(which).toList();
        require(
                found.size() <= allowed,
                "%d %s (%d allowed), such as %s"
                        .formatted(
                                found.size(),
                                what,
                                allowed,
                                found.stream().limit(EXAMPLES).toList()));
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            violations.add(plan.name() + ": " + violation);
        }
    }

    @Override
    public String toString() {
        return "%s at %d: %d sends, %d failed, %d withdrawn, %d processed, %d repeatedly; %s"
                .formatted(
                        plan.name(),
                        cluster.timeline.now(),
                        messages.size(),
                        messages.stream()
                                .filter(message -> !message.isAcknowledged())
                                .count(),
                        messages.stream().filter(this::isWithdrawn).count(),
                        messages.stream().filter(TrackedMessage::isProcessed).count(),
                        messages.stream()
                                .filter(message -> message.successes().size() > 1)
                                .count(),
                        counts.parts().entrySet().stream()
                                .filter(part -> part.getValue() != 0)
                                .toList());
    }
}
