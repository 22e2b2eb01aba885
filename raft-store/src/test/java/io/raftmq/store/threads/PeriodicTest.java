package io.raftmq.store.threads;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

final class PeriodicTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(Periodic.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private int runs;

    @BeforeEach
    void start() {
        channel.freezeTime();
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        channel.finish();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailingTaskRunsUntilItIsCancelledAndIsLoggedOnce(boolean fixedRate) {
        Periodic task = fixedRate
                ? Periodic.startAtFixedRate(channel.eventLoop(), this::fail, 1, 1, TimeUnit.SECONDS)
                : Periodic.start(channel.eventLoop(), this::fail, 1, 1, TimeUnit.SECONDS);
        pass(4);
        task.cancel();
        pass(2);

        assertThat(runs).isEqualTo(4);
        assertThat(log.list)
                .filteredOn(event -> event.getLevel().equals(Level.ERROR))
                .extracting(event -> event.getThrowableProxy().getMessage())
                .containsExactly("a bug");
    }

    private void fail() {
        switch (++runs) {
            case 1 -> throw new RejectedExecutionException("stopping");
            case 2 -> throw new IllegalStateException("a bug");
            default -> throw new OutOfMemoryError("no thread");
        }
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
        }
    }
}
