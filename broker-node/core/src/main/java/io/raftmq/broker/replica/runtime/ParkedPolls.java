package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.replica.runtime.PollQueues.Entry;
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
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition's waiting long polls, in order of arrival. No thread waits: they are tried again when something was applied
 * and when the earliest of their times comes. Owned by the partition's loop.
 *
 * <p>Once a poll has found nothing, the later ones with its fate are queued behind it, and cost nothing until it leaves or their
 * deadline comes. Each queued poll has an entry with its fate in {@code waiting}.
 */
final class ParkedPolls {
    private static final Logger LOG = LoggerFactory.getLogger(ParkedPolls.class);

    /** One whose time has come and that went on waiting is not tried without a pause. */
    private static final long LEAST_NANOS = 1_000_000;

    /** Queued polls are checked for closed calls when that costs this many checks for each pass, or after the interval. */
    private static final int CHECKS_PER_PASS = 16;

    private static final long CHECK_INTERVAL_NANOS = 1_000_000_000;

    private final int bound;
    private final PollQueues queued = new PollQueues();
    private Deque<Entry> waiting = new ArrayDeque<>();
    /** Counted only at the bound, and again after polls have left. */
    private final Map<String, Integer> byGroup = new HashMap<>();

    private long arrivals;
    private long checkCredit;
    private long checkedNanos;
    private volatile int size;

    ParkedPolls(int bound) {
        this.bound = bound;
    }

    /** Parks a poll; at the bound it returns false. */
    boolean park(Poll poll) {
        if (waiting.size() + queued.size() >= bound) {
            return false;
        }
        add(poll);
        changed();
        return true;
    }

    /** At the bound: parks the poll in place of the newest one of a group that has more. Returns the one that is left without a place. */
    Poll displace(Poll poll) {
        if (byGroup.isEmpty()) {
            Stream.concat(waiting.stream(), queued.stream())
                    .forEach(each -> byGroup.merge(groupOf(each.fate()), 1, Integer::sum));
        }
        Map.Entry<String, Integer> largest = Collections.max(byGroup.entrySet(), Map.Entry.comparingByValue());
        if (largest.getValue() <= byGroup.getOrDefault(groupOf(poll.sharesFate()), 0) + 1) {
            return poll;
        }
        Entry displaced = takeNewest(largest.getKey());
        if (displaced == null) {
            return poll;
        }
        add(poll);
        byGroup.merge(largest.getKey(), -1, Integer::sum);
        byGroup.merge(groupOf(poll.sharesFate()), 1, Integer::sum);
        return displaced.poll();
    }

    /** Queued polls go first, so that none loses the poll that it waits behind. */
    private @Nullable Entry takeNewest(String group) {
        Entry newest = queued.takeNewest(group);
        for (Iterator<Entry> newestFirst = waiting.descendingIterator(); newest == null && newestFirst.hasNext(); ) {
            Entry entry = newestFirst.next();
            if (groupOf(entry.fate()).equals(group)) {
                newestFirst.remove();
                newest = entry;
            }
        }
        return newest;
    }

    private void add(Poll poll) {
        waiting.add(new Entry(poll, arrivals++, poll.sharesFate()));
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
    private static String groupOf(@Nullable String fate) {
        return Objects.requireNonNullElse(fate, "");
    }

    private void changed() {
        size = waiting.size() + queued.size();
        byGroup.clear();
    }

    /** On any thread. */
    int size() {
        return size;
    }

    int bound() {
        return bound;
    }

    /** Makes the next pass check every queued poll. Needed when a poll's fate has changed outside its own attempt. */
    void recheck() {
        checkCredit = Integer.MAX_VALUE;
    }

    /** Tries each poll that may find something or has expired, in order of arrival. Those with a closed call are dropped. */
    void tryAll(LeaderContext context, long nowNanos) {
        if (waiting.isEmpty()) {
            return;
        }
        Queue<Entry> before = waiting;
        waiting = new ArrayDeque<>();
        Queue<Entry> woken = takeDue(nowNanos);
        Set<String> hopeless = new HashSet<>();
        while (!before.isEmpty() || !woken.isEmpty()) {
            boolean wokenFirst = before.isEmpty()
                    || (!woken.isEmpty()
                            && woken.element().arrival() < before.element().arrival());
            Entry entry = (wokenFirst ? woken : before).remove();
            visit(entry.current(), hopeless, context, nowNanos);
            String fate = entry.fate();
            if (fate != null && !hopeless.contains(fate)) {
                queued.takeOldest(fate, woken::add);
            }
        }
        changed();
    }

    private Queue<Entry> takeDue(long nowNanos) {
        Queue<Entry> due = new PriorityQueue<>(PollQueues.BY_ARRIVAL);
        queued.takeExpired(nowNanos, due::add);
        checkCredit += CHECKS_PER_PASS;
        if (queued.size() > 0 && (checkCredit >= queued.size() || nowNanos - checkedNanos >= CHECK_INTERVAL_NANOS)) {
            checkCredit = 0;
            checkedNanos = nowNanos;
            queued.takeIf(entry -> !entry.poll().call().isOpen() || !entry.isCurrent(), due::add);
        }
        return due;
    }

    /** @param hopeless the fates for which this pass has found nothing */
    private void visit(Entry entry, Set<String> hopeless, LeaderContext context, long nowNanos) {
        Poll poll = entry.poll();
        boolean last = poll.deadlineNanos() - nowNanos <= 0;
        if (!poll.call().isOpen()) {
            poll.call().abandon();
        } else if (!last && hopeless.contains(entry.fate())) {
            queued.add(entry);
        } else if (attempt(poll, context, last) == Poll.Attempt.WAITING) {
            Entry tried = entry.current();
            waiting.add(tried);
            if (tried.fate() != null) {
                hopeless.add(tried.fate());
            }
        }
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
        long next = queued.nanosToDeadline(nowNanos);
        Set<String> fates = new HashSet<>();
        for (Entry entry : waiting) {
            Poll poll = entry.poll();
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
        List<Entry> all = new ArrayList<>(waiting);
        queued.takeIf(entry -> true, all::add);
        waiting.clear();
        changed();
        all.forEach(entry -> taker.accept(entry.poll()));
    }
}
