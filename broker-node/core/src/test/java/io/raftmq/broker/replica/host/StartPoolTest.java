package io.raftmq.broker.replica.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StartPoolTest {
    @Test
    void aBatchRunsOnHalfTheCoresAndIsCompleteOnReturn() {
        StartPool pool = new StartPool(8);
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CompletableFuture<Void> allBusy = new CompletableFuture<Void>().orTimeout(60, TimeUnit.SECONDS);
        AtomicInteger done = new AtomicInteger();
        pool.runAll(Collections.nCopies(pool.batchSize(), () -> {
            threads.add(Thread.currentThread());
            if (threads.size() == 4) {
                allBusy.complete(null);
            }
            allBusy.join();
            done.incrementAndGet();
        }));
        assertThat(threads).hasSize(4);
        assertThat(done).hasValue(pool.batchSize());
    }
}
