package io.raftmq.rocketmq.grpc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Restarts each node in turn, with the shipped settings. */
@Isolated
class RollingRestartTest {
    private static final int DOWNTIME_MS = 2_000;

    @AutoClose
    private final Fixture fixture = new Fixture();

    @Test
    void noSendFails() throws Exception {
        Broker broker = Fixture.broker();
        assumeTrue(broker.nodes().size() == 3, "needs three nodes");

        SteadySends.assertNoneFails(fixture.partitions(3), () -> {
            for (int node : broker.nodes()) {
                broker.stop(node);
                Thread.sleep(DOWNTIME_MS);
                broker.restart(node);
            }
        });
    }
}
