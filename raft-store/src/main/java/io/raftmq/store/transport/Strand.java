package io.raftmq.store.transport;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs tasks one after the other, in order, each where it is to run. Thread-safe. */
final class Strand {
    private static final Logger log = LoggerFactory.getLogger(Strand.class);

    /** How many tasks run before others at the same place get their turn. */
    private static final int TURN = 8;

    private record Task(Executor where, Runnable body) {}

    private final Queue<Task> tasks = new ArrayDeque<>();
    private boolean scheduled;

    /** Takes a task, or throws what {@code where} throws; one that was refused is never run. */
    void execute(Executor where, Runnable body) {
        Task task = new Task(where, body);
        synchronized (tasks) {
            tasks.add(task);
            if (scheduled) {
                return;
            }
            scheduled = true;
        }
        try {
            schedule(where);
        } catch (Throwable refused) {
            synchronized (tasks) {
                tasks.remove(task);
            }
            throw refused;
        }
    }

    /** If there is no thread for it, the next task tries again. */
    private void schedule(Executor where) {
        try {
            where.execute(() -> runTurn(where));
        } catch (Throwable e) {
            synchronized (tasks) {
                scheduled = false;
            }
            throw e;
        }
    }

    private void runTurn(Executor here) {
        for (int i = 0; ; i++) {
            Task next;
            synchronized (tasks) {
                next = tasks.peek();
                if (next == null) {
                    scheduled = false;
                    return;
                }
                if (next.where == here && i < TURN) {
                    tasks.remove();
                }
            }
            if (next.where != here || i == TURN) {
                schedule(next.where);
                return;
            }
            try {
                next.body.run();
            } catch (RuntimeException | Error e) {
                log.error("a task failed; later tasks continue", e);
            }
        }
    }
}
