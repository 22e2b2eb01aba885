package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.lmax.disruptor.Rings;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.local.LocalIoHandler;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The test's thread is the loop, and turns it and its clock by hand. */
class FollowersPaceTest {
    private final MockTicker clock = Ticker.newMockTicker();
    private final ManualIoEventLoop home =
            new ManualIoEventLoop(null, Thread.currentThread(), LocalIoHandler.newFactory(), clock);
    private final List<String> ran = new CopyOnWriteArrayList<>();
    private boolean follows = true;
    private final FollowersPace pace = new FollowersPace(Rings.on(Runnable::run), home, () -> follows);

    @Test
    void whatComesWithinABeatRunsTogetherAtItsEnd() {
        fromAnAppender("early");
        pass(FollowersPace.BEAT_NANOS - 1);
        fromAnAppender("late");
        pass(0);
        assertThat(ran).isEmpty();
        pass(1);
        assertThat(ran).containsExactly("early", "late");
    }

    @Test
    void whoFollowsNobodyDoesNotWait() {
        follows = false;
        fromAnAppender("commit");
        assertThat(ran).containsExactly("commit");
    }

    @Test
    void aReplayThatHasBegunGoesOn() {
        pace.execute(() -> ran.add("more"));
        assertThat(ran).containsExactly("more");
    }

    /** A ring whose task was lost would never be empty, and its group never end. */
    @Test
    void aLoopThatEndsLosesNothing() {
        fromAnAppender("waits for the beat");
        pass(0);
        fromAnAppender("on its way");
        var ended = home.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        for (int turn = 0; turn < 10 && !ended.isDone(); turn++) {
            pass(1);
        }
        assertThat(ended.isDone()).isTrue();
        fromAnAppender("afterwards");
        assertThat(ran).containsExactlyInAnyOrder("waits for the beat", "on its way", "afterwards");
    }

    private void fromAnAppender(String name) {
        CompletableFuture.runAsync(() -> pace.execute(() -> ran.add(name)), task -> new Thread(task).start())
                .join();
    }

    private void pass(long nanos) {
        home.runNow();
        clock.advance(nanos, TimeUnit.NANOSECONDS);
        home.runNow();
    }
}
