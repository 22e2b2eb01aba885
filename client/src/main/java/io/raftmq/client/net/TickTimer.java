package io.raftmq.client.net;

import io.netty.util.Timeout;
import io.netty.util.Timer;
import io.netty.util.TimerTask;
import java.util.LinkedHashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each task at the end of the 10 ms tick in which it is due, and those of one tick in the order in which they were added.
 * Its thread sleeps through empty ticks. A timer wheel would wake for every tick, and a scheduled executor for the timeout of every
 * synchronous request. Thread-safe.
 */
final class TickTimer implements Timer {
    private static final Logger LOG = LoggerFactory.getLogger(TickTimer.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** More than a century; it keeps the sums from overflowing. */
    private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 2;

    /** All other times count from this one. */
    private final long originNanos = System.nanoTime();

    private final NavigableSet<Entry> pending = new TreeSet<>();
    private final Thread thread;
    private long added;

    /** When the thread next looks at the tasks, at the latest. */
    private volatile long wakeNanos;

    private volatile boolean stopped;

    TickTimer(ThreadFactory threads) {
        thread = threads.newThread(this::work);
        thread.start();
    }

    @Override
    public synchronized Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
        if (stopped) {
            throw new IllegalStateException("the timer is stopped");
        }
        long tick = (now() + Math.max(0, Math.min(unit.toNanos(delay), MAX_DELAY_NANOS))) / TICK_NANOS;
        Entry entry = new Entry(task, (tick + 1) * TICK_NANOS, added++);
        pending.add(entry);
        if (entry.dueNanos < wakeNanos) {
            wakeNanos = entry.dueNanos;
            LockSupport.unpark(thread);
        }
        return entry;
    }

    /** Cancels and returns the tasks that have not begun. A running task is interrupted and awaited. */
    @Override
    public Set<Timeout> stop() {
        Set<Timeout> left;
        synchronized (this) {
            stopped = true;
            left = new LinkedHashSet<>(pending);
            pending.clear();
        }
        boolean interrupted = false;
        while (thread.isAlive() && !thread.equals(Thread.currentThread())) {
            thread.interrupt();
            try {
                thread.join(100);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return left;
    }

    private void work() {
        while (!stopped) {
            Entry due = takeDue();
            if (due == null) {
                LockSupport.parkNanos(wakeNanos - now());
            } else {
                due.run();
            }
            Thread.interrupted(); // an interrupted thread cannot park
        }
    }

    /** Allocates nothing, so that the thread survives a full heap. */
    private synchronized @Nullable Entry takeDue() {
        long now = now();
        Entry first = pending.isEmpty() ? null : pending.first();
        if (first == null || first.dueNanos > now) {
            if (wakeNanos <= now) {
                wakeNanos = first == null ? now + IDLE_NANOS : first.dueNanos;
            }
            return null;
        }
        pending.remove(first);
        first.expired = true;
        return first;
    }

    private long now() {
        return System.nanoTime() - originNanos;
    }

    private final class Entry implements Timeout, Comparable<Entry> {
        private final TimerTask task;
        private final long dueNanos;
        private final long number;
        private volatile boolean expired;

        Entry(TimerTask task, long dueNanos, long number) {
            this.task = task;
            this.dueNanos = dueNanos;
            this.number = number;
        }

        void run() {
            try {
                task.run(this);
            } catch (Exception | Error e) {
                LOG.warn("a timer task failed", e);
            }
        }

        @Override
        public int compareTo(Entry other) {
            return dueNanos == other.dueNanos
                    ? Long.compare(number, other.number)
                    : Long.compare(dueNanos, other.dueNanos);
        }

        @Override
        public Timer timer() {
            return TickTimer.this;
        }

        @Override
        public TimerTask task() {
            return task;
        }

        @Override
        public boolean isExpired() {
            return expired;
        }

        @Override
        public boolean isCancelled() {
            synchronized (TickTimer.this) {
                return !expired && !pending.contains(this);
            }
        }

        @Override
        public boolean cancel() {
            synchronized (TickTimer.this) {
                return pending.remove(this);
            }
        }
    }
}
