package io.raftmq.broker.replica.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition's waiting long polls, in order of arrival. No thread waits: they are tried again when something was applied
 * and when the earliest of their times comes. Owned by the partition's loop.
 */
final class ParkedPolls {
    private static final Logger LOG = LoggerFactory.getLogger(ParkedPolls.class);

    /** One whose time has come and that went on waiting is not tried without a pause. */
    private static final long LEAST_NANOS = 1_000_000;

    private final int bound;
    private Deque<Poll> waiting = new ArrayDeque<>();
    /** Counted only at the bound, and again after polls have left. */
    private final Map<String, Integer> byGroup = new HashMap<>();

    private volatile int size;

    ParkedPolls(int bound) {
        this.bound = bound;
    }

    /** Parks a poll; at the bound it returns false. */
    boolean park(Poll poll) {
        if (waiting.size() >= bound) {
            return false;
        }
        waiting.add(poll);
        changed();
        return true;
    }

    /** At the bound: parks the poll in place of the newest one of a group that has more. Returns the one that is left without a place. */
    Poll displace(Poll poll) {
        if (byGroup.isEmpty()) {
            waiting.forEach(each -> byGroup.merge(groupOf(each), 1, Integer::sum));
        }
        Map.Entry<String, Integer> largest = Collections.max(byGroup.entrySet(), Map.Entry.comparingByValue());
        if (largest.getValue() <= byGroup.getOrDefault(groupOf(poll), 0) + 1) {
            return poll;
        }
        for (Iterator<Poll> newestFirst = waiting.descendingIterator(); newestFirst.hasNext(); ) {
            Poll displaced = newestFirst.next();
            if (groupOf(displaced).equals(largest.getKey())) {
                newestFirst.remove();
                waiting.add(poll);
                byGroup.merge(groupOf(displaced), -1, Integer::sum);
                byGroup.merge(groupOf(poll), 1, Integer::sum);
                return displaced;
            }
        }
        return poll;
    }

    /** Parks a poll. At the bound, it or the one that it displaces is answered. */
    void parkOrAnswer(Poll poll, LeaderContext context) {
        if (park(poll)) {
            return;
        }
        Poll surplus = displace(poll);
        if (surplus.call().isOpen()) {
            attempt(surplus, context, true);
        } else {
            surplus.call().abandon();
        }
    }

    /** Polls that wait each for itself, such as reads by offset, count as one group. */
    private static String groupOf(Poll poll) {
        return Objects.requireNonNullElse(poll.sharesFate(), "");
    }

    private void changed() {
        size = waiting.size();
        byGroup.clear();
    }

    /** On any thread. */
    int size() {
        return size;
    }

    int bound() {
        return bound;
    }

    /** Tries every poll; those that go on waiting keep their order. Polls whose asker is gone are dropped unanswered. */
    void tryAll(LeaderContext context, long nowNanos) {
        if (waiting.isEmpty()) {
            return;
        }
        Queue<Poll> before = waiting;
        waiting = new ArrayDeque<>();
        Set<String> hopeless = new HashSet<>();
        for (Poll poll : before) {
            if (!poll.call().isOpen()) {
                poll.call().abandon();
                continue;
            }
            boolean last = poll.deadlineNanos() - nowNanos <= 0;
            if (!last && poll.sharesFate() != null && hopeless.contains(poll.sharesFate())) {
                waiting.add(poll);
            } else if (attempt(poll, context, last) == Poll.Attempt.WAITING) {
                waiting.add(poll);
                if (poll.sharesFate() != null) {
                    hopeless.add(poll.sharesFate());
                }
            }
        }
        changed();
    }

    /** One that meets a fault keeps neither the others nor the partition from going on. */
    private static Poll.Attempt attempt(Poll poll, LeaderContext context, boolean last) {
        try {
            return poll.attempt(context, last);
        } catch (RuntimeException e) {
            LOG.error("{} failed", poll.call(), e);
            poll.call().failForFault();
            return Poll.Attempt.ANSWERED;
        }
    }

    /**
     * Nanoseconds until the next time any of them wants to be tried; Long.MAX_VALUE if none waits.
     *
     * @param nanosUntil how long it is until a moment of group time
     */
    long nanosToNext(long nowNanos, LongUnaryOperator nanosUntil) {
        long next = Long.MAX_VALUE;
        Set<String> fates = new HashSet<>();
        for (Poll poll : waiting) {
            next = Math.min(next, Math.max(0, poll.deadlineNanos() - nowNanos));
            long at = poll.retryAtMs();
            // Of those that share a fate only the first is sure to have been tried: the others' times may be long past.
            boolean isFirst = poll.sharesFate() == null || fates.add(poll.sharesFate());
            if (isFirst && at != Long.MAX_VALUE) {
                next = Math.min(next, Math.max(LEAST_NANOS, nanosUntil.applyAsLong(at)));
            }
        }
        return next;
    }

    /** Takes all of them out. */
    void drain(Consumer<Poll> taker) {
        List<Poll> all = new ArrayList<>(waiting);
        waiting.clear();
        changed();
        all.forEach(taker);
    }
}
