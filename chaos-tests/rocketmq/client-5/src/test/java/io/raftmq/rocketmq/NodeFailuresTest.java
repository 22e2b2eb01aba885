package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.BrokerLoader.call;
import static io.raftmq.rocketmq.BrokerLoader.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fixture must notice failures of nodes in this JVM, which do not end a process. */
class NodeFailuresTest {
    @Test
    void loggedAndUncaughtAssertionErrorsAreReported(@TempDir Path dir) throws Exception {
        List<Throwable> reported = new CopyOnWriteArrayList<>();
        BrokerLog log = new BrokerLog(dir, reported::add);
        Object logger = call(type("org.slf4j.LoggerFactory"), "getLogger", "io.netty");
        Thread thread = new Thread(log.newThreadGroup(1), () -> {
            call(logger, "warn", "harmless");
            call(logger, "warn", "a task failed", new AssertionError("logged"));
            throw new AssertionError("uncaught");
        });
        log.open();
        thread.start();
        thread.join();
        log.close();

        assertThat(reported)
                .satisfiesExactly(
                        first -> assertThat(first).hasMessageContaining("logged"),
                        second -> assertThat(second).hasMessageContaining("uncaught"));
        assertThat(type("io.raftmq.broker.BrokerNode").desiredAssertionStatus()).isTrue();
    }

    @Test
    void aNodeThatStopsByItselfIsReportedOnce(@TempDir Path dir) throws Exception {
        BrokerLayout layout = new BrokerLayout("failing", 1, 0, "data.dir=" + Files.createFile(dir.resolve("file")));
        BrokerHosts nodes = new BrokerHosts(layout);
        nodes.launch(1);
        Clients.await("the failed start", () -> !nodes.isRunning(1));
        nodes.close();
        BrokerPorts.release(layout.basePort());

        assertThatThrownBy(nodes::assertNoFailure).hasMessageContaining("StartException");
        nodes.assertNoFailure();
    }
}
