package io.raftmq.rocketmq.grpc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import io.raftmq.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Freezes each node, and then all at once, for longer than the election timeout. The clients have their default timeouts. */
@Isolated
class StallTest {
    private static final List<Integer> STALLS_MS = List.of(1_200, 1_600, 2_000);
    private static final int REST_MS = 2_000;

    @AutoClose
    private final Fixture fixture = new Fixture();

    @Test
    void noSendFails() throws Exception {
        assumeTrue(Simulation.isActive(), "needs virtual time");
        Broker broker = Fixture.broker();
        assumeTrue(broker.nodes().size() == 3, "needs three nodes");

        SteadySends.assertNoneFails(fixture.partitions(3), () -> {
            for (int node : broker.nodes()) {
                int millis = STALLS_MS.get(node - 1);
                stall(List.of(node), millis);
                stall(broker.nodes(), millis);
            }
        });
    }

    private static void stall(List<Integer> nodes, int millis) throws InterruptedException {
        nodes.forEach(node -> Fixture.broker().freeze(node, Duration.ofMillis(millis)));
        Thread.sleep(millis + REST_MS);
    }
}
