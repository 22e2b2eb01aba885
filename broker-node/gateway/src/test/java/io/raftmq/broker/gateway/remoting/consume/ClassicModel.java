package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.consume.ModelConsumer.Kind;
import io.raftmq.broker.gateway.remoting.consume.ModelGateway.Fault;
import io.raftmq.broker.gateway.remoting.consume.ModelQueue.Message;
import io.raftmq.broker.partition.decide.classic.ClassicDecider;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A classic group of three consumers on one queue, the events that happen to it, and what must hold.
 *
 * <p>Not modelled: the retry topic's own queue, cohorts that stand by, {@link ReadAhead}, and, without canaries, nodes that disagree about the members.
 */
final class ClassicModel {
    enum Action {
        PRODUCE(10),
        PULL(20),
        CONSUME(10),
        AUTO_COMMIT(4),
        PERSIST(6),
        DELIVER_COMMITS(4),
        /** The last three at once. */
        COMMIT(8),
        REBALANCE(8),
        HEARTBEAT(4),
        WAIT(4),
        /** All threads of one consumer take a turn. */
        WORK(12),
        // Each history has a random subset of the rest.
        /** The application of a lite pull consumer chooses an offset. */
        SEEK(4),
        /** A concurrent listener fails, and its client sends the message back for a retry. */
        SEND_BACK(8),
        /** A listener gets the oldest retry. */
        RETRY(2),
        REASSIGN(3),
        RECONNECT(2),
        CRASH(2),
        /** A restart with or without the VIP channel. */
        CHANGE_CHANNEL(2),
        RESTART_GATEWAY(2),
        CHANGE_LEADER(3),
        TRIM(1),
        RESET(3),
        RECREATE(2),
        CHANGE_FILTER(3),
        RECOVER(2),
        // Only in a group with a canary property.
        /** A consumer crashes, shuts down or keeps running, and then is stable or one of two canaries. */
        DEPLOY(8),
        FORGET_DEPARTED(3),
        TOGGLE_PROPERTY(2),
        /** A pull or commit through a gateway that has missed the last of these changes. */
        USE_LAGGING_GATEWAY(5);

        private final int weight;

        Action(int weight) {
            this.weight = weight;
        }
    }

    /** Any event is possible in any state, so a failing history can be shortened. */
    record Event(Action action, int consumer, int choice) {
        @Override
        public String toString() {
            return action + " " + consumer + " " + choice;
        }
    }

    private static final int CONSUMERS = 3;
    private static final int EVENTS = 120;
    private static final int SETTLING_ROUNDS = 12;
    private static final int MAX_MOVES = 4;
    private static final int ALL = 1_000;

    private static final Set<Action> CAUSES_OF_MOVES = EnumSet.range(Action.TRIM, Action.DEPLOY);

    private static final Set<Action> DEPLOYS = EnumSet.complementOf(EnumSet.of(
            Action.SEEK,
            Action.SEND_BACK,
            Action.RESET,
            Action.RECREATE,
            Action.CHANGE_FILTER,
            Action.RECOVER,
            Action.USE_LAGGING_GATEWAY,
            Action.TOGGLE_PROPERTY));

    private final Kind kind;
    private final ModelQueue queue = new ModelQueue();
    private final ModelRetries retries = new ModelRetries();
    private final ModelGateway gateway;
    private final List<ModelConsumer> consumers = new ArrayList<>();
    private final @Nullable StringBuilder trace;

    /** By Raft index, the finished messages that each reset has made owed again. A recovery may lose the reset. */
    private final TreeMap<Long, Set<Message>> reopened = new TreeMap<>();

    private final Set<Action> happened = EnumSet.noneOf(Action.class);
    private final Set<Message> passedOverAtRecovery = new LinkedHashSet<>();
    private ModelCanaries lagging = new ModelCanaries();
    private int firstInLine;
    private long recoveredIndex;

    ClassicModel(Kind kind, Fault fault, @Nullable StringBuilder trace) {
        this.kind = kind;
        this.trace = trace;
        gateway = new ModelGateway(queue, fault);
        Set<Message> shared = new LinkedHashSet<>();
        for (int i = 0; i < CONSUMERS; i++) {
            consumers.add(
                    new ModelConsumer("c" + i, kind, gateway, kind == Kind.BROADCAST ? new LinkedHashSet<>() : shared));
        }
        consumers.forEach(gateway::heartbeat);
        gateway.filters.add(1);
        consumers.get(CONSUMERS - 1).reportsCache = false;
    }

    static List<Event> history(long seed) {
        return history(seed, EnumSet.range(Action.PRODUCE, Action.RECOVER));
    }

    static List<Event> historyWithCanaries(long seed) {
        return history(seed, EnumSet.complementOf(EnumSet.of(Action.CHANGE_FILTER)));
    }

    /** Only what a team does to a canary, and failures. Committed messages are then not repeated. */
    static List<Event> historyOfDeploys(long seed) {
        return history(seed, DEPLOYS);
    }

    private static List<Event> history(long seed, Set<Action> possible) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Action> actions = new ArrayList<>();
        for (Action action : possible) {
            if (action.compareTo(Action.WORK) <= 0 || action == Action.DEPLOY || random.nextBoolean()) {
                actions.addAll(Collections.nCopies(action.weight, action));
            }
        }
        return Stream.generate(() -> new Event(
                        actions.get(random.nextInt(actions.size())),
                        random.nextInt(CONSUMERS + 2) % CONSUMERS,
                        random.nextInt(256)))
                .limit(random.nextInt(EVENTS / 4, EVENTS))
                .toList();
    }

    /** @throws AssertionError if an invariant is violated */
    void run(List<Event> history) {
        if (history.stream().anyMatch(event -> event.action().compareTo(Action.DEPLOY) >= 0)) {
            consumers.forEach(consumer -> consumer.filter = ModelCanaries.STABLE);
            consumers.forEach(lagging::subscribe);
            gateway.canaries = lagging.copy();
            gateway.deliveries.checksRepeats =
                    history.stream().map(Event::action).allMatch(DEPLOYS::contains);
            gateway.deliveries.checksOrder = gateway.deliveries.checksRepeats && kind == Kind.ORDERLY;
        }
        for (Event event : history) {
            happened.add(event.action());
            apply(event.action(), consumers.get(event.consumer()), event.choice());
            if (!isUndisturbed()) {
                consumers.forEach(consumer -> consumer.sought.clear());
            }
            if (event.choice() % 2 == 0) {
                queue.finishSearches();
            }
            waiveForgottenSplit();
            check(event, consumers.get(event.consumer()));
        }
        settle();
    }

    /**
     * A known limit: if a recovery loses all of a group's offsets, nothing tells that its filters differed, or that it had retries. Only
     * a push consumer of a young queue is known to have begun at the start; any other might be given a history that it never wanted.
     */
    private void waiveForgottenSplit() {
        if (kind != Kind.BROADCAST
                && (kind == Kind.LITE_PULL || queue.start() > 0)
                && (happened.contains(Action.CHANGE_FILTER)
                        || happened.contains(Action.DEPLOY)
                        || (kind == Kind.PUSH && happened.contains(Action.SEND_BACK)))
                && gateway.filters.size() == 1
                && queue.committed() < 0) {
            waive(passedOverAtRecovery::contains);
        }
    }

    private void apply(Action action, ModelConsumer consumer, int choice) {
        switch (action) {
            case PRODUCE ->
                produce(IntStream.rangeClosed(0, choice % 3)
                        .map(i -> tag((choice >> (2 * i)) % 4))
                        .toArray());
            case PULL -> IntStream.rangeClosed(0, choice / 64).forEach(i -> consumer.pull(1 + choice % 4));
            case CONSUME -> consumer.consume(choice);
            case AUTO_COMMIT -> consumer.autoCommit();
            case PERSIST -> consumer.persist();
            case COMMIT -> commit(consumer);
            case DELIVER_COMMITS -> consumer.deliverCommits();
            case REBALANCE -> consumer.rebalance(isAssigned(consumer), choice % 4 == 3);
            case HEARTBEAT -> gateway.heartbeat(consumer);
            case WAIT -> pass(choice % 4 == 3 ? ClassicDecider.LOCK_MS : 1_000);
            case WORK -> work(consumer, 1 + choice % 8);
            case SEEK -> seek(consumer, retainedOffset(choice / 2), choice % 2 == 0);
            case SEND_BACK -> sendBack(consumer, choice);
            case RETRY -> retries.deliverOldest();
            case REASSIGN -> firstInLine = consumers.indexOf(consumer);
            case RECONNECT -> consumer.disconnect();
            case CRASH -> consumer.crash();
            case CHANGE_CHANNEL -> {
                consumer.crash();
                consumer.vip = !consumer.vip;
            }
            case RESTART_GATEWAY -> restartGateway();
            case CHANGE_LEADER -> {
                if (choice % 4 == 3) {
                    queue.handOver();
                } else {
                    queue.changeLeader();
                }
            }
            case TRIM -> trim(retainedOffset(choice));
            case RESET -> reset(retainedOffset(choice));
            case RECREATE -> recreate();
            case CHANGE_FILTER -> changeFilter(consumer);
            case RECOVER -> recover(Math.max(recoveredIndex, queue.lastIndex() - choice % 12), choice / 12 % 4);
            case DEPLOY -> deploy(consumer, choice % 4 % 3, choice / 4 % 3);
            case FORGET_DEPARTED -> changeCanaries().forgetDeparted();
            case TOGGLE_PROPERTY -> changeCanaries().toggleProperty();
            case USE_LAGGING_GATEWAY -> useLaggingGateway(consumer, choice);
        }
    }

    /** The group gives up the messages that the consumer skips, and the consumer is owed those that it returns to. */
    private void seek(ModelConsumer consumer, long offset, boolean commits) {
        if (kind != Kind.LITE_PULL || !consumer.hasQueue()) {
            return;
        }
        // Until the group has an offset, its first pull sets the start for all filters.
        boolean forAll = queue.committed() < 0 || gateway.canaries != null;
        waive(message -> message.offset < offset && (forAll || message.tag == consumer.filter));
        consumer.seek(offset);
        if (isUndisturbed()) {
            queue.messages.subList((int) offset, (int) queue.end()).stream()
                    .filter(message -> message.tag == consumer.filter)
                    .forEach(consumer.sought::add);
        }
        consumer.pull(1);
        if (commits) {
            commit(consumer);
            long stored = queue.latestOffset();
            if (isUndisturbed() && stored != offset) {
                throw new AssertionError("the seek to " + offset + " leaves the offset at " + stored);
            }
        }
    }

    private boolean isUndisturbed() {
        return Collections.disjoint(happened, CAUSES_OF_MOVES);
    }

    /** The client commits past the message, so from now on only its copy leads to it. */
    private void sendBack(ModelConsumer consumer, int choice) {
        if (kind != Kind.PUSH) {
            return;
        }
        consumer.rebalance(isAssigned(consumer), false);
        consumer.pull(2);
        Message message = consumer.next(choice);
        if (message != null && consumer.owed.contains(message)) {
            gateway.sendBack(message, retries.store(message));
            consumer.consume(choice);
        }
        if (choice % 4 != 3) {
            work(consumer, 4);
        }
    }

    private int tag(int choice) {
        if (gateway.canaries != null) {
            return choice % 3;
        }
        return choice == 3 ? 2 : 1;
    }

    private ModelCanaries changeCanaries() {
        ModelCanaries canaries = Objects.requireNonNull(gateway.canaries);
        lagging = canaries.copy();
        return canaries;
    }

    /** @param exit 0 for a clean one, 1 for a crash, 2 for none */
    private void deploy(ModelConsumer consumer, int filter, int exit) {
        if (exit == 0) {
            consumer.rebalance(false, false);
        }
        consumer.deliverCommits();
        if (exit < 2) {
            consumer.crash();
        }
        int former = consumer.filter;
        consumer.subscribe(filter);
        gateway.heartbeat(consumer);
        ModelCanaries canaries = changeCanaries();
        canaries.subscribe(consumer);
        if (exit == 0) {
            canaries.unregistered(former);
        }
    }

    private void useLaggingGateway(ModelConsumer consumer, int choice) {
        ModelCanaries current = gateway.canaries;
        if (lagging.knows(consumer)) {
            gateway.canaries = lagging;
            apply(choice % 2 == 0 ? Action.PULL : Action.COMMIT, consumer, choice);
            gateway.canaries = current;
        }
    }

    /** While only canaries run, the offset reaches the first message that waits for a stable member. */
    private void settleWithoutStable(ModelCanaries canaries) {
        canaries.forgetDeparted();
        settle(message -> consumers.stream().anyMatch(consumer -> consumer.filter == message.tag));
    }

    /** A stable member runs in the end. Without the property, cohorts would have the others stand by. */
    private void settleCanaries(ModelCanaries canaries) {
        for (ModelConsumer consumer : consumers) {
            if (consumer.filter != ModelCanaries.STABLE
                    && (!canaries.isOn()
                            || consumers.stream().noneMatch(other -> other.filter == ModelCanaries.STABLE))) {
                deploy(consumer, ModelCanaries.STABLE, 1);
            }
        }
        canaries.forgetDeparted();
    }

    /** No commit passes a wanted message that no listener has seen. No consumer is moved needlessly, which would repeat messages. */
    private void check(Object after, ModelConsumer consumer) {
        if (trace != null) {
            trace.append(String.format("%-22s %-40s %s%n", after, queue, consumer));
        }
        if (consumer.moves > 0 && isUndisturbed()) {
            throw new AssertionError(consumer.id + " was moved without a cause");
        }
        long committed = queue.committed();
        gateway.deliveries.checkOrder(committed);
        for (Message message : consumer.owed) {
            if (message.offset < committed) {
                throw new AssertionError("the committed offset " + committed + " has passed " + message);
            }
        }
    }

    /** Without further faults every consumer gets what it is owed after a few moves, and the committed offset follows. */
    private void settle() {
        if (gateway.canaries != null) {
            if (gateway.canaries.isOn()
                    && consumers.stream().noneMatch(consumer -> consumer.filter == ModelCanaries.STABLE)) {
                settleWithoutStable(gateway.canaries);
            }
            settleCanaries(gateway.canaries);
        }
        settle(message -> true);
    }

    /** @param wanted by a running consumer */
    private void settle(Predicate<Message> wanted) {
        consumers.forEach(gateway::heartbeat);
        consumers.forEach(consumer -> consumer.moves = 0);
        long end = queue.end();
        for (int round = 0; round < SETTLING_ROUNDS; round++) {
            int movesBefore = moves();
            produce(gateway.canaries == null ? new int[] {1, 2} : settlingTags());
            pass(ClassicDecider.LOCK_MS / 3);
            if (round >= 2) {
                gateway.forgetSplit();
            }
            for (ModelConsumer consumer : consumers) {
                if (consumer.hasQueue() || isAssigned(consumer)) {
                    consumer.pull(ALL);
                    work(consumer, ALL);
                    queue.finishSearches();
                    check("settling", consumer);
                }
            }
            if (round >= 2
                    && moves() == movesBefore
                    && hasCommittedPast(end, wanted)
                    && consumers.stream()
                            .allMatch(consumer -> consumer.owed.stream().noneMatch(wanted))) {
                break;
            }
        }
        for (ModelConsumer consumer : consumers) {
            if (consumer.moves > MAX_MOVES) {
                throw new AssertionError(consumer.id + " does not settle: " + consumer.moves + " moves");
            }
            if (consumer.owed.stream().anyMatch(wanted)) {
                throw new AssertionError(consumer.id + " never gets " + consumer.owed);
            }
            if (!consumer.sought.isEmpty()) {
                throw new AssertionError(consumer.id + " has sought " + consumer.sought + " in vain");
            }
        }
        if (!hasCommittedPast(end, wanted)) {
            throw new AssertionError("the committed offset stays at " + queue.committed());
        }
    }

    private int moves() {
        return consumers.stream().mapToInt(consumer -> consumer.moves).sum();
    }

    /**
     * Only one side gets further messages: the others must not need any for the offset to follow. But a seek forgets what former sides
     * have finished, and a lite pull consumer that has skipped those messages commits past them only with its next one.
     */
    private int[] settlingTags() {
        boolean sought = kind == Kind.LITE_PULL && happened.contains(Action.SEEK);
        return IntStream.concat(
                        IntStream.of(consumers.get(0).filter),
                        consumers.stream()
                                .filter(consumer -> consumer.hasQueue() && (sought || consumer.hidesProgress()))
                                .mapToInt(consumer -> consumer.filter))
                .toArray();
    }

    private boolean hasCommittedPast(long offset, Predicate<Message> wanted) {
        long next = Math.max(queue.committed(), queue.start());
        return kind == Kind.BROADCAST || queue.committed() > offset || !wanted.test(queue.messages.get((int) next));
    }

    private void work(ModelConsumer consumer, int messages) {
        consumer.rebalance(isAssigned(consumer), false);
        consumer.pull(messages);
        int left = messages;
        while (left > 0 && consumer.consume(0)) {
            left--;
        }
        commit(consumer);
    }

    private static void commit(ModelConsumer consumer) {
        consumer.autoCommit();
        consumer.persist();
        consumer.deliverCommits();
    }

    /** One member of each filter has the queue. Each learns of a change only at its own next rebalance. */
    private boolean isAssigned(ModelConsumer consumer) {
        int owner = firstInLine;
        while (consumers.get(owner).filter != consumer.filter) {
            owner = (owner + 1) % CONSUMERS;
        }
        return kind == Kind.BROADCAST || consumers.get(owner).equals(consumer);
    }

    private void pass(long ms) {
        queue.pass(ms);
        if (ms >= ClassicDecider.LOCK_MS) {
            gateway.forgetSplit();
            consumers.forEach(ModelConsumer::distrustLock);
        }
    }

    private void produce(int... tags) {
        queue.produce(tags).forEach(this::owe);
    }

    private void owe(Message message) {
        consumers.stream()
                .filter(consumer -> consumer.filter == message.tag || gateway.canaries != null)
                .forEach(consumer -> consumer.owed.add(message));
    }

    private void waive(Predicate<Message> unwanted) {
        consumers.forEach(consumer -> consumer.owed.removeIf(unwanted));
        retries.waive(unwanted);
    }

    private long retainedOffset(int choice) {
        return queue.start() + choice % (queue.end() - queue.start() + 1);
    }

    private void trim(long offset) {
        if (offset < queue.end()) {
            queue.trimBefore(offset);
            gateway.deliveries.trimmed(queue.start());
            waive(message -> message.offset < queue.start());
        }
    }

    private void reset(long offset) {
        if (kind == Kind.BROADCAST) {
            return;
        }
        queue.reset(offset);
        waive(message -> message.offset < offset);
        Set<Message> again = new LinkedHashSet<>(queue.messages.subList((int) offset, (int) queue.end()));
        again.removeAll(consumers.get(0).owed);
        again.forEach(this::owe);
        reopened.put(queue.lastIndex(), again);
    }

    private void recreate() {
        queue.recreate();
        waive(message -> true);
        reopened.clear();
        recoveredIndex = 0;
    }

    private void recover(long lastKept, int lostCopies) {
        restartGateway();
        ModelRetries.Loss loss = retries.recover(lostCopies);
        queue.recover(lastKept, loss::includes);
        loss.originals().forEach(this::owe);
        consumers.forEach(consumer ->
                queue.messages.stream().filter(consumer::hasPassedOver).forEach(passedOverAtRecovery::add));
        waive(message -> message.offset >= queue.end());
        reopened.tailMap(lastKept, false).values().forEach(messages -> waive(messages::contains));
        reopened.clear();
        recoveredIndex = queue.lastIndex();
    }

    private void restartGateway() {
        consumers.forEach(ModelConsumer::disconnect);
        gateway.restart();
    }

    /** A filter counts for the messages that are sent while it has a member. */
    private void changeFilter(ModelConsumer consumer) {
        consumer.deliverCommits();
        consumer.filter = 3 - consumer.filter;
        gateway.heartbeat(consumer);
        gateway.filters.clear();
        consumers.forEach(member -> gateway.filters.add(member.filter));
        consumer.owed.removeIf(message -> kind == Kind.BROADCAST || !gateway.filters.contains(message.tag));
        retries.waive(message -> !gateway.filters.contains(message.tag));
        // A seek counts for the first filter with which the client is known to pull.
        waive(message -> message.tag == consumer.filter && message.offset < gateway.anonymousSeek(consumer));
    }
}
