package io.raftmq.simulation.hooks;

import io.raftmq.simulation.scheduler.Replaces;
import io.raftmq.simulation.scheduler.Scheduler;
import io.raftmq.simulation.scheduler.Task;
import io.raftmq.simulation.scheduler.WaitQueue;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;

/** Replaces {@code synchronized}, {@code wait} and {@code notify}. These monitors do not exclude threads outside the simulation. */
public final class Monitors {
    private static final Map<Object, WaitQueue> ENTERING = new IdentityHashMap<>();
    private static final Map<Object, WaitQueue> WAITING = new IdentityHashMap<>();

    private Monitors() {}

    public static void enter(Object monitor) {
        Task task = Scheduler.current();
        if (task != null) {
            awaitFree(task, Objects.requireNonNull(monitor));
            task.monitors.add(monitor);
        }
    }

    public static void exit() {
        Task task = Scheduler.current();
        // The list is empty if the thread entered the monitor before it entered the simulation.
        if (task != null && !task.monitors.isEmpty()) {
            wake(ENTERING, task.monitors.remove(task.monitors.size() - 1));
        }
    }

    public static void await(Object monitor) throws InterruptedException {
        await(monitor, 0, 0);
    }

    public static void await(Object monitor, long millis) throws InterruptedException {
        await(monitor, millis, 0);
    }

    public static void await(Object monitor, long millis, int nanos) throws InterruptedException {
        Task task = Scheduler.current();
        if (task == null) {
            Thread.sleep(1); // a spurious wake-up
            return;
        }
        Threads.checkInterrupt();
        task.released = monitor;
        wake(ENTERING, monitor);
        block(WAITING, task, monitor, millis == 0 && nanos == 0 ? Scheduler.FOREVER : Threads.deadline(millis, nanos));
        awaitFree(task, monitor);
        task.released = null;
        Threads.checkInterrupt();
    }

    /** Also replaces {@code notify}: the other waiters see a spurious wake-up. */
    public static void signalAll(Object monitor) {
        if (Scheduler.current() != null) {
            wake(WAITING, monitor);
        }
    }

    @Replaces("java/lang/Thread")
    public static boolean holdsLock(Object monitor) {
        Task task = Scheduler.current();
        return task == null || task.holds(monitor) || Thread.holdsLock(monitor);
    }

    private static void awaitFree(Task task, Object monitor) {
        while (Scheduler.isHeldByAnother(monitor)) {
            block(ENTERING, task, monitor, Scheduler.FOREVER);
        }
    }

    private static void block(Map<Object, WaitQueue> queues, Task task, Object monitor, long deadline) {
        WaitQueue queue = queues.computeIfAbsent(monitor, key -> new WaitQueue());
        queue.await(task, deadline);
        if (queue.isEmpty()) {
            queues.remove(monitor);
        }
    }

    private static void wake(Map<Object, WaitQueue> queues, Object monitor) {
        WaitQueue queue = queues.isEmpty() ? null : queues.get(monitor);
        if (queue != null) {
            queue.wakeAll();
        }
    }
}
