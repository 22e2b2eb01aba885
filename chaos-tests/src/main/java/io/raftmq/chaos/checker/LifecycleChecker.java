package io.raftmq.chaos.checker;

import io.raftmq.chaos.checker.Anomaly.Kind;
import io.raftmq.chaos.history.Event;
import io.raftmq.chaos.history.Event.SendAcknowledged;
import io.raftmq.chaos.history.Event.SendInvoked;
import io.raftmq.chaos.history.LifecycleEvent.Called;
import io.raftmq.chaos.history.LifecycleEvent.Closed;
import io.raftmq.chaos.history.LifecycleEvent.DeadLettered;
import io.raftmq.chaos.history.LifecycleEvent.LeaseSeen;
import io.raftmq.chaos.history.LifecycleEvent.Retired;
import io.raftmq.chaos.history.LifecycleEvent.Started;
import io.raftmq.chaos.history.LifecycleEvent.Subscribed;
import io.raftmq.chaos.history.LifecycleEvent.TopicDeleted;
import io.raftmq.chaos.history.Stamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks consumers that come and go:
 *
 * <ul>
 *   <li>every acknowledged message that was sent after a reader's first start had returned reaches it, unless its topic was deleted;
 *   <li>every dead letter was given to the application of one of its group's members;
 *   <li>a closed member holds no lease, unless a leader change may have lost the response that granted it, or its return.
 * </ul>
 */
public final class LifecycleChecker {
    private record Send(Stamp stamp, long invoked, long acknowledged) {}

    private static final class Group {
        final Set<Integer> topics = new HashSet<>();
        final Map<Integer, Long> startedByReader = new HashMap<>();
        final Map<Integer, Set<Stamp>> calledByReader = new HashMap<>();
        final List<Stamp> deadLetters = new ArrayList<>();
        long retired = Long.MAX_VALUE;
    }

    private final Map<String, Group> groups = new LinkedHashMap<>();
    private final Map<Stamp, Long> invoked = new HashMap<>();
    private final List<Send> sends = new ArrayList<>();
    private final Set<Integer> deleted = new HashSet<>();
    private final Map<String, Long> closed = new HashMap<>();
    private final List<LeaseSeen> leases = new ArrayList<>();

    private LifecycleChecker(Iterable<Event> history) {
        history.forEach(this::read);
    }

    public static Findings check(Iterable<Event> history) {
        LifecycleChecker checker = new LifecycleChecker(history);
        Findings findings = new Findings();
        checker.groups.forEach((name, group) -> {
            checker.findMissed(name, group, findings);
            findUnseenDeadLetters(name, group, findings);
        });
        checker.findLeftLeases(findings);
        return findings;
    }

    /** How many deliveries the group has yet to get. */
    public static long missing(Iterable<Event> history, String group) {
        LifecycleChecker checker = new LifecycleChecker(history);
        Findings findings = new Findings();
        checker.findMissed(group, checker.group(group), findings);
        return findings.count(Kind.LOST);
    }

    private void read(Event event) {
        if (event instanceof SendInvoked e) {
            invoked.put(e.stamp(), e.nanos());
        } else if (event instanceof SendAcknowledged e) {
            sends.add(new Send(e.stamp(), invoked.getOrDefault(e.stamp(), e.nanos()), e.nanos()));
        } else if (event instanceof Subscribed e) {
            group(e.group()).topics.add(e.topic());
        } else if (event instanceof TopicDeleted e) {
            deleted.add(e.topic());
        } else if (event instanceof Started e) {
            group(e.group()).startedByReader.putIfAbsent(e.reader(), e.nanos());
        } else if (event instanceof Called e) {
            group(e.group())
                    .calledByReader
                    .computeIfAbsent(e.reader(), reader -> new HashSet<>())
                    .add(e.stamp());
        } else if (event instanceof Retired e) {
            group(e.group()).retired = e.nanos();
        } else if (event instanceof DeadLettered e) {
            group(e.group()).deadLetters.add(e.stamp());
        } else if (event instanceof Closed e) {
            closed.put(e.member(), e.nanos());
        } else if (event instanceof LeaseSeen e) {
            leases.add(e);
        }
    }

    private Group group(String name) {
        return groups.computeIfAbsent(name, absent -> new Group());
    }

    private void findMissed(String name, Group group, Findings findings) {
        group.startedByReader.forEach((reader, started) -> {
            Set<Stamp> called = group.calledByReader.getOrDefault(reader, Set.of());
            for (Send send : sends) {
                int topic = send.stamp().sender();
                boolean owed = send.invoked() > started
                        && send.acknowledged() < group.retired
                        && group.topics.contains(topic)
                        && !deleted.contains(topic);
                if (owed && !called.contains(send.stamp())) {
                    findings.add(
                            Kind.LOST,
                            send.stamp(),
                            "group " + name + (reader < 0 ? "" : ", reader " + reader) + " never got " + send.stamp()
                                    + ", which was sent " + (send.invoked() - started) / 1_000_000
                                    + " ms after its start had returned");
                }
            }
        });
    }

    private static void findUnseenDeadLetters(String name, Group group, Findings findings) {
        for (Stamp stamp : group.deadLetters) {
            if (group.calledByReader.values().stream().noneMatch(called -> called.contains(stamp))) {
                findings.add(
                        Kind.WRONGLY_BURIED,
                        stamp,
                        stamp + " is a dead letter of group " + name + ", but no listener was called with it");
            }
        }
    }

    private void findLeftLeases(Findings findings) {
        for (LeaseSeen lease : leases) {
            if (lease.sameLeader() && closed.getOrDefault(lease.member(), Long.MAX_VALUE) <= lease.asked()) {
                findings.add(
                        Kind.LEFT_LEASED,
                        "member " + lease.member() + " was closed and still leases " + lease.message());
            }
        }
    }
}
