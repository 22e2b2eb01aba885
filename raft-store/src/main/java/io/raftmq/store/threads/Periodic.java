package io.raftmq.store.threads;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A periodic task that survives its failures, which it logs at most once a minute. An executor by itself silently cancels a task that
 * throws. The task runs until it is cancelled or its executor shuts down.
 */
public final class Periodic {
    private static final Logger LOG = LoggerFactory.getLogger(Periodic.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Future<?> schedule;

    private Periodic(Future<?> schedule) {
        this.schedule = schedule;
    }

    /** Waits for {@code delay} between the end of one run and the start of the next. */
    public static Periodic start(
            ScheduledExecutorService executor, Runnable task, long firstDelay, long delay, TimeUnit unit) {
        return new Periodic(executor.scheduleWithFixedDelay(new Guarded(executor, task), firstDelay, delay, unit));
    }

    /** Makes up for late runs, for a task that counts time by them. */
    public static Periodic startAtFixedRate(
            ScheduledExecutorService executor, Runnable task, long firstDelay, long period, TimeUnit unit) {
        return new Periodic(executor.scheduleAtFixedRate(new Guarded(executor, task), firstDelay, period, unit));
    }

    /** A run in progress is not interrupted. */
    public void cancel() {
        schedule.cancel(false);
    }

    private static final class Guarded implements Runnable {
        private final ScheduledExecutorService executor;
        private final Runnable task;
        private long loggedNanos = System.nanoTime() - LOG_INTERVAL_NANOS;

        Guarded(ScheduledExecutorService executor, Runnable task) {
            this.executor = executor;
            this.task = task;
        }

        @Override
        public void run() {
            try {
                task.run();
            } catch (RejectedExecutionException e) {
                LOG.debug("a periodic task needs an executor that is stopping or full", e);
            } catch (RuntimeException | Error e) {
                long now = System.nanoTime();
                if (!executor.isShutdown() && now - loggedNanos >= LOG_INTERVAL_NANOS) {
                    loggedNanos = now;
                    LOG.error("a periodic task failed and will run again", e);
                }
            }
        }
    }
}
