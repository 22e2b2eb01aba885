package io.raftmq.store.transport.liveness;

import com.alipay.sofa.jraft.util.NamedThreadFactory;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one kind of timer for all groups of the process, and sleeps until a task is due. JRaft's timer wheels wake every
 * millisecond, and visit each group's task every two seconds. The thread ends with its last timer. Thread-safe.
 */
final class TimerThread {
    private static final Logger LOG = LoggerFactory.getLogger(TimerThread.class);

    private final String name;
    private final Set<Timer> timers = new HashSet<>();
    private @Nullable ScheduledThreadPoolExecutor running;

    TimerThread(String name) {
        this.name = name;
    }

    synchronized Timer newTimer() {
        ScheduledThreadPoolExecutor thread = running;
        if (thread == null) {
            thread = new ScheduledThreadPoolExecutor(1, new NamedThreadFactory(name, true));
            thread.setRemoveOnCancelPolicy(true);
            thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
            thread.prestartCoreThread();
            running = thread;
        }
        Timer timer = new GroupTimer(thread);
        timers.add(timer);
        return timer;
    }

    private synchronized void release(GroupTimer timer) {
        if (timers.remove(timer) && timers.isEmpty()) {
            timer.thread.shutdown();
            running = null;
        }
    }

    private final class GroupTimer implements Timer {
        private final ScheduledThreadPoolExecutor thread;

        GroupTimer(ScheduledThreadPoolExecutor thread) {
            this.thread = thread;
        }

        @Override
        public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
            return new Scheduled(this, task, delay, unit);
        }

        @Override
        public Set<Timeout> stop() {
            release(this);
            return Set.of();
        }
    }

    private static final class Scheduled implements Timeout {
        private final Timer timer;
        private final TimerTask task;
        private final Future<?> future;

        Scheduled(GroupTimer timer, TimerTask task, long delay, TimeUnit unit) {
            this.timer = timer;
            this.task = task;
            this.future = timer.thread.schedule(this::run, delay, unit);
        }

        private void run() {
            try {
                task.run(this);
            } catch (Exception | Error e) { // the future would hide it
                LOG.error("a Raft timer failed", e);
            }
        }

        @Override
        public Timer timer() {
            return timer;
        }

        @Override
        public TimerTask task() {
            return task;
        }

        @Override
        public boolean isExpired() {
            return future.isDone() && !future.isCancelled();
        }

        @Override
        public boolean isCancelled() {
            return future.isCancelled();
        }

        @Override
        public boolean cancel() {
            return future.cancel(false);
        }
    }
}
