package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Jvms;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.state.StateOptions;
import io.raftmq.store.state.StateStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A process that meets a fatal fault ends, whatever its threads are doing. */
@Tag("cluster")
@Tag("realtime")
class SuddenEndTest {
    private static final int PATIENCE_SECONDS = 60;

    @TempDir
    Path dir;

    @Test
    void whileRocksDbWaitsForTheLog() throws Exception {
        assertThat(outputOfEnded(FaultBesideFlush.class)).contains("fatal: writing the log", "Input/output error");
    }

    @Test
    void onRocksDbsOwnThread() throws Exception {
        assertThat(outputOfEnded(FaultInFlush.class)).contains("fatal: fsyncing the log before a state flush");
    }

    @Test
    void whenItsLastWordsHang() throws Exception {
        assertThat(outputOfEnded(FaultThatCannotBeTold.class)).doesNotContain("fatal:");
    }

    static final class FaultBesideFlush {
        public static void main(String[] arguments) throws InterruptedException {
            FaultHandler end = suddenEnd();
            CountDownLatch flushing = new CountDownLatch(1);
            Runnable syncLog = () -> {
                flushing.countDown();
                waitForEver();
            };
            new Thread(() -> flushState(arguments[0], end, syncLog)).start();
            flushing.await();
            end.fatal("writing the log", new IOException("Input/output error"));
        }
    }

    static final class FaultInFlush {
        public static void main(String[] arguments) {
            flushState(arguments[0], suddenEnd(), () -> {
                throw new IllegalStateException("the log has failed");
            });
        }
    }

    static final class FaultThatCannotBeTold {
        public static void main(String[] arguments) {
            suddenEnd().fatal("writing the log", new IOException() {
                @Override
                public String getMessage() {
                    waitForEver();
                    return "never told";
                }
            });
        }
    }

    private static FaultHandler suddenEnd() {
        return new SuddenEnd(LoggerFactory.getLogger(SuddenEndTest.class));
    }

    private static void flushState(String directory, FaultHandler faults, Runnable beforeFlush) {
        StateStore.open(new StateOptions(Path.of(directory), 8 << 20, 8 << 20), faults, beforeFlush)
                .flush();
    }

    private static void waitForEver() {
        new Semaphore(0).acquireUninterruptibly();
    }

    private String outputOfEnded(Class<?> main) throws Exception {
        Path output = dir.resolve("output");
        Process process = Jvms.start(output, main, dir.resolve("state").toString());
        try {
            assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .as("ended within %d s", PATIENCE_SECONDS)
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(70);
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
