package peers;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs the tasks 0 to count - 1 on a pool of their own. Closing it interrupts those that have not finished. */
final class Workers implements AutoCloseable {
    interface Task {
        void run(int index) throws Exception;
    }

    private final ExecutorService pool;
    private final List<Future<?>> results = new ArrayList<>();

    Workers(int threads, int count, Task task) {
        pool = Executors.newFixedThreadPool(threads);
        for (int i = 0; i < count; i++) {
            int index = i;
            results.add(pool.submit(() -> {
                task.run(index);
                return null;
            }));
        }
    }

    static void run(int threads, int count, Task task) throws Exception {
        try (Workers workers = new Workers(threads, count, task)) {
            workers.await();
        }
    }

    /** Fails if a task failed. */
    void await() throws Exception {
        for (Future<?> result : results) {
            result.get();
        }
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }
}
