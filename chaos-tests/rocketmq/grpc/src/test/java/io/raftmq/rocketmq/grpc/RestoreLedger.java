package io.raftmq.rocketmq.grpc;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Decides which deliveries fail, records what each group has processed, and judges what a restored cluster still owes. Thread-safe. */
final class RestoreLedger {
    enum Phase {
        /** Every delivery succeeds. */
        HEALTHY,
        /** Of each group's messages a quarter succeeds at once, a quarter at the second attempt, and the rest never. */
        FAILING,
        /** The backup has ended, so what a group processes now is not in it and excuses nothing. */
        AFTER_BACKUP,
        RESTORED
    }

    private record Delivery(String group, String body) {}

    private final long seed;
    private final Set<Delivery> failed = ConcurrentHashMap.newKeySet();
    private final Set<Delivery> settled = ConcurrentHashMap.newKeySet();
    private final Set<Delivery> afterRestore = ConcurrentHashMap.newKeySet();
    private volatile Phase phase = Phase.HEALTHY;

    RestoreLedger(long seed) {
        this.seed = seed;
    }

    void enter(Phase next) {
        phase = next;
    }

    /** Returns whether the consumer is to acknowledge the message. */
    boolean process(String group, String body) {
        Delivery delivery = new Delivery(group, body);
        int fate = new SplittableRandom(seed ^ delivery.hashCode()).nextInt(4);
        Phase now = phase;
        boolean succeeds = switch (now) {
            case HEALTHY, RESTORED -> true;
            case FAILING -> fate == 0 || (fate == 1 && failed.contains(delivery));
            case AFTER_BACKUP -> false;
        };
        (succeeds ? settled : failed).add(delivery);
        if (now == Phase.RESTORED) {
            afterRestore.add(delivery);
        }
        return succeeds;
    }

    long failures(String group) {
        return failed.stream().filter(each -> each.group().equals(group)).count();
    }

    List<String> receivedAfterRestore(String group) {
        return afterRestore.stream()
                .filter(each -> each.group().equals(group))
                .map(Delivery::body)
                .toList();
    }

    /** By group, the messages that it has not processed; without the groups that lack none. */
    Map<String, List<String>> owed(List<String> groups, Collection<String> messages) {
        Map<String, List<String>> owed = new TreeMap<>();
        groups.forEach(group -> owed.put(
                group,
                messages.stream()
                        .filter(body -> !settled.contains(new Delivery(group, body)))
                        .toList()));
        owed.values().removeIf(List::isEmpty);
        return owed;
    }
}
