package io.raftmq.rocketmq.ageing;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.Callable;

/** Waits for a collection to become empty, and names what stays in it. */
final class Leftovers {
    private static final Duration DEADLINE = Duration.ofMinutes(3);

    private Leftovers() {}

    static void awaitNone(String problem, Callable<Collection<String>> leftovers) throws Exception {
        long start = System.nanoTime();
        for (Collection<String> left = leftovers.call(); !left.isEmpty(); left = leftovers.call()) {
            if (System.nanoTime() - start > DEADLINE.toNanos()) {
                throw new AssertionError(problem + ": " + left);
            }
            Thread.sleep(500);
        }
    }
}
