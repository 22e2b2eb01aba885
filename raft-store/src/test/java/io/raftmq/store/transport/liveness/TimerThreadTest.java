package io.raftmq.store.transport.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.util.timer.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TimerThreadTest {
    @Test
    void theThreadIsSharedAndEndsWithItsLastTimer() throws Exception {
        TimerThread shared = new TimerThread("test-timer");
        Timer first = shared.newTimer();
        Timer second = shared.newTimer();
        Thread thread = threadOf(first);
        first.stop();
        first.stop();
        assertThat(threadOf(second)).isSameAs(thread);
        second.newTimeout(timeout -> {}, 1, TimeUnit.HOURS);
        second.stop();
        thread.join(60_000);
        assertThat(thread.isAlive()).isFalse();

        Timer third = shared.newTimer();
        assertThat(threadOf(third)).isNotSameAs(thread);
        third.stop();
    }

    private static Thread threadOf(Timer timer) throws Exception {
        CompletableFuture<Thread> ran = new CompletableFuture<>();
        timer.newTimeout(timeout -> ran.complete(Thread.currentThread()), 1, TimeUnit.MILLISECONDS);
        return ran.get(60, TimeUnit.SECONDS);
    }
}
