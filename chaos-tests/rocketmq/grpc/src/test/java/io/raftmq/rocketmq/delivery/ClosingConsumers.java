package io.raftmq.rocketmq.delivery;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;

/** A client takes seconds to close, so the next test does not wait for it. */
final class ClosingConsumers {
    private final List<FutureTask<?>> tasks = new CopyOnWriteArrayList<>();

    void add(AutoCloseable consumer) {
        FutureTask<?> task = new FutureTask<>(() -> {
            consumer.close();
            return null;
        });
        tasks.add(task);
        new Thread(task).start();
    }

    void await() throws Exception {
        for (FutureTask<?> task : tasks) {
            task.get();
        }
    }
}
