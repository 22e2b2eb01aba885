package io.raftmq.rocketmq;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Threads that each repeat a step until they are closed. */
public final class Loops implements AutoCloseable {
    private final List<FutureTask<?>> loops = new ArrayList<>();
    private volatile boolean running = true;

    public interface Step {
        /** @param count from 0 */
        void run(long count) throws Exception;
    }

    public void add(long pauseMs, Step step) {
        FutureTask<?> loop = new FutureTask<>(() -> {
            for (long count = 0; running; count++) {
                step.run(count);
                Thread.sleep(pauseMs);
            }
            return null;
        });
        loops.add(loop);
        Thread thread = new Thread(loop, "loop-" + loops.size());
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits for the current steps, and throws what ended a loop early. */
    @Override
    public void close() throws InterruptedException, ExecutionException {
        running = false;
        for (FutureTask<?> loop : loops) {
            loop.get();
        }
    }
}
