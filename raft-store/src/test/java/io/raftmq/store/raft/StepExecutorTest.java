package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StepExecutorTest {
    private final DefaultEventExecutor home = new DefaultEventExecutor();
    private final ExecutorService aside = Executors.newSingleThreadExecutor();
    private volatile boolean votesSlowly;
    private final StepExecutor whereabouts = new StepExecutor(home, aside, () -> votesSlowly);

    @AfterEach
    void end() {
        home.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
        aside.shutdown();
    }

    private boolean runsAtHome() {
        CompletableFuture<Boolean> atHome = new CompletableFuture<>();
        whereabouts.execute(() -> atHome.complete(home.inEventLoop() && whereabouts.isHere()));
        return atHome.join();
    }

    @Test
    void stepsRunAsideWhileTheyMayWait() {
        assertThat(runsAtHome()).as("it replays").isFalse();
        whereabouts.replayed();
        assertThat(runsAtHome()).isTrue();
        whereabouts.fetching();
        assertThat(runsAtHome()).as("it takes in a state").isFalse();
        whereabouts.fetched();
        assertThat(runsAtHome()).isTrue();
    }

    @Test
    void whatAStepAsksForRunsBehindItOnItsLoop() {
        whereabouts.replayed();
        CompletableFuture<Boolean> atHome = new CompletableFuture<>();
        whereabouts.execute(() -> assertThat(StepExecutor.runsNext(() -> atHome.complete(home.inEventLoop())))
                .isTrue());
        assertThat(atHome.join()).isTrue();
        assertThat(StepExecutor.runsNext(() -> {}))
                .as("no step is being made here")
                .isFalse();
    }

    @Test
    void aSlowVoteMovesStepsAsideEvenIfTheyAreQueued() {
        whereabouts.replayed();
        CompletableFuture<Boolean> queued = new CompletableFuture<>();
        home.execute(() -> {
            whereabouts.execute(() -> queued.complete(home.inEventLoop()));
            votesSlowly = true;
        });
        assertThat(queued.join()).isFalse();
        assertThat(runsAtHome()).isFalse();
        votesSlowly = false;
        assertThat(runsAtHome()).isTrue();
    }

    @Test
    void aGroupOutlivesItsHome() {
        whereabouts.replayed();
        home.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
        assertThat(runsAtHome()).isFalse();
    }
}
