package io.raftmq.store.raft;

import io.raftmq.store.state.StateStore;
import io.raftmq.store.threads.Periodic;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a node does by the clock for all its groups: it ticks them, trims their logs, and flushes the state. */
final class Housekeeping implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);
    private static final long TICK_MILLIS = 100;
    private static final long SAMPLE_MILLIS = 1_000;
    private static final long FULL_SCAN_MILLIS = 30_000;
    private static final int GROUPS_PER_TICK = 1_000;

    private final String node;
    private final StateStore state;
    private final ScheduledExecutorService clock;

    Housekeeping(
            String node,
            Duration flushInterval,
            StateStore state,
            Collection<HostedGroup> all,
            ActiveGroups<HostedGroup> active,
            ActiveGroups<HostedGroup> appending) {
        this.node = node;
        this.state = state;
        this.clock = Executors.newScheduledThreadPool(3, task -> {
            Thread thread = new Thread(task, "raft-housekeeping-" + node);
            thread.setDaemon(true);
            return thread;
        });
        Collection<HostedGroup> groups = active.view();
        every(FULL_SCAN_MILLIS, () -> active.scan(all));
        every(FULL_SCAN_MILLIS, () -> appending.scan(all));
        every(SAMPLE_MILLIS, () -> appending.visit(HostedGroup::sample));
        every(TICK_MILLIS, scan(groups, () -> active.visit(HostedGroup::tick)));
        every(TICK_MILLIS, scan(groups, new TrimRounds(state, groups, flushInterval)::run));
        every(flushInterval.toMillis(), state::flushIfRoom);
    }

    void flushSoon() {
        clock.execute(() -> guarded(state::flushIfRoom));
    }

    /** Does not interrupt what runs; returns once it has ended. */
    @Override
    public void close() {
        clock.shutdown();
        try {
            if (!clock.awaitTermination(1, TimeUnit.MINUTES)) {
                LOG.warn("{}: housekeeping is still running after a minute", node);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Spaces {@code work}, which visits these groups, by one tick for each thousand of them, so that its CPU time does not grow. */
    private static Runnable scan(Collection<HostedGroup> groups, Runnable work) {
        AtomicInteger ticks = new AtomicInteger();
        return () -> {
            if (ticks.incrementAndGet() >= groups.size() / GROUPS_PER_TICK) {
                ticks.set(0);
                work.run();
            }
        };
    }

    private void every(long millis, Runnable work) {
        Periodic.start(clock, work, millis, millis, TimeUnit.MILLISECONDS);
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            LOG.error("{}: housekeeping failed and will be retried", node, e);
        }
    }
}
