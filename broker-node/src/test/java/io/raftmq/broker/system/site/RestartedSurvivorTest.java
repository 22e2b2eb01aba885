package io.raftmq.broker.system.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.cluster.identity.DataDirectory;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.net.PortTls;
import io.raftmq.broker.net.WireServer;
import io.raftmq.broker.request.Dispatcher;
import io.raftmq.broker.request.Handlers;
import io.raftmq.broker.tool.recovery.RecoveryException;
import io.raftmq.broker.tool.recovery.RemoteSurvivor;
import io.raftmq.broker.tool.recovery.Survivor;
import io.raftmq.broker.tool.recovery.SurvivorHandler;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.store.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node restarts between two steps of a promotion, so the coordinator sees no request fail on a broken connection. */
final class RestartedSurvivorTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theStepFailsAsIfTheNodeWereDown(boolean paused, @TempDir Path dir) throws Exception {
        BrokerConfig config = Nodes.config(2, dir, Map.of());
        Access access = new Access(Access.Mode.OFF, null);
        SurvivorHandler handler = new SurvivorHandler();
        try (DataDirectory directory = DataDirectory.open(dir, 2, UUID.randomUUID());
                EventLoops loops = new EventLoops("test", 1)) {
            var starting = Handlers.whileStarting(config, directory::identity, access);
            var table = paused ? starting.wrapping(ApiKey.RECOVER, refusal -> handler) : starting;
            Dispatcher dispatcher = new Dispatcher(table, address -> true, access);
            try (WireServer node = new WireServer("127.0.0.1", 0, config.net(), PortTls.off(), loops, dispatcher);
                    PeerLinks links = new PeerLinks(1, PortTls.off(), loops)) {
                Endpoint address = new Endpoint("127.0.0.1", node.port());
                Survivor survivor = new RemoteSurvivor(links, address, 7);
                FutureTask<RecoveryException> step = new FutureTask<>(
                        () -> catchThrowableOfType(RecoveryException.class, () -> survivor.apply("cluster")));
                new Thread(step, "coordinator").start();
                while (!step.isDone()) {
                    handler.serveNext(survivor, holder -> false, Duration.ofMillis(10));
                }

                assertThat(step.get().isUnreachable()).as("%s", step.get()).isTrue();
            }
        }
    }
}
