package io.raftmq.simulation.scheduler;

import java.util.ArrayList;
import java.util.List;

/** Threads that wait for an event. An interrupt also ends a wait, so callers check their condition again. */
public final class WaitQueue {
    private final List<Task> waiting = new ArrayList<>();

    public void await(Task task, long deadline) {
        waiting.add(task);
        Scheduler.block(task, deadline);
        waiting.remove(task);
    }

    public void wakeAll() {
        for (int i = 0; i < waiting.size(); i++) {
            Scheduler.wake(waiting.get(i));
        }
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }
}
