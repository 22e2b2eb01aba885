package io.raftmq.broker.replica.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReaderPoolTest {
    @Test
    void aReadNearTheTailPassesAFullQueueOfStalledBacklogReads() throws InterruptedException {
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        CountDownLatch backlog = new CountDownLatch(3 + 10);
        CountDownLatch tail = new CountDownLatch(1);
        try (ReaderPool pool = new ReaderPool(4, 10)) {
            for (long i = backlog.getCount(); i > 0; i--) {
                pool.execute(false, () -> {
                    disk.join();
                    backlog.countDown();
                });
            }
            assertThatThrownBy(() -> pool.execute(false, () -> {})).isInstanceOf(RejectedExecutionException.class);

            pool.execute(true, tail::countDown);
            assertThat(tail.await(1, TimeUnit.MINUTES)).isTrue();

            disk.complete(true);
            assertThat(backlog.await(1, TimeUnit.MINUTES)).isTrue();
        }
    }

    @Test
    void aSingleThreadServesBacklogsUntilItIsClosed() throws InterruptedException {
        CountDownLatch read = new CountDownLatch(1);
        ReaderPool pool = new ReaderPool(1, 10);
        try (pool) {
            pool.execute(false, read::countDown);
            assertThat(read.await(1, TimeUnit.MINUTES)).isTrue();
        }
        assertThatThrownBy(() -> pool.execute(false, () -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
