package io.raftmq.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.EventLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MailboxTest {
    private static final String ROUND_ENDS = "|";

    private final EventLoops loops = new EventLoops("test", 1);
    private final AtomicLong nanos = new AtomicLong();
    /** What ran on the loop, in order. */
    private final List<String> ran = new ArrayList<>();

    private final Mailbox mailbox = new Mailbox(loops.next(), nanos::get, () -> {}, () -> ran.add(ROUND_ENDS));

    @AfterEach
    void close() {
        loops.close();
    }

    @Test
    void whatWaitedTogetherIsOneRoundBehindTheFirstTask() {
        mailbox.submit(() -> ran.add("a"));
        mailbox.submit(() -> ran.add("b"));
        mailbox.open(() -> ran.add("first"));
        assertThat(settled()).containsExactly("first", "a", "b", ROUND_ENDS);
    }

    @Test
    void nothingRunsWhileATaskWaitsAndTheLoopGoesOn() throws Exception {
        CompletableFuture<Void> done = new CompletableFuture<>();
        mailbox.submit(() -> mailbox.holdUntil(done, () -> ran.add("next")));
        mailbox.submit(() -> ran.add("a"));
        mailbox.open(() -> {});
        assertThat(settled()).isEmpty();
        mailbox.submit(() -> ran.add("b"));
        assertThat(settled()).isEmpty();
        done.completeExceptionally(new IllegalStateException("whoever waits looks for himself"));
        assertThat(settled()).containsExactly("next", "a", "b", ROUND_ENDS);
        mailbox.submit(() -> ran.add("c"));
        assertThat(settled()).endsWith("c", ROUND_ENDS);
    }

    @Test
    void aRoundThatTakesLongLetsOthersHaveTheirTurn() throws Exception {
        CountDownLatch all = new CountDownLatch(100);
        for (int i = 0; i < 100; i++) {
            mailbox.submit(() -> {
                nanos.addAndGet(1_000_000);
                all.countDown();
            });
        }
        mailbox.open(() -> loops.next().execute(() -> ran.add("another's")));
        all.await();
        assertThat(settled()).startsWith(ROUND_ENDS, "another's", ROUND_ENDS).hasSize(51);
    }

    /** Copied on the loop, behind all that was handed to it. */
    private List<String> settled() {
        CompletableFuture<List<String>> copy = new CompletableFuture<>();
        loops.next().execute(() -> loops.next().execute(() -> copy.complete(List.copyOf(ran))));
        return copy.join();
    }
}
