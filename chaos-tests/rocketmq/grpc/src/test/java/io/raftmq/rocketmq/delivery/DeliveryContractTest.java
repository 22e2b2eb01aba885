package io.raftmq.rocketmq.delivery;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.grpc.RealRocketMq;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The delivery rules on plain topics. {@code -Drocketmq.reference=JARS} runs RocketMQ's clients against RocketMQ itself. */
class DeliveryContractTest extends DeliveryContract {
    private static final ClosingConsumers CLOSING = new ClosingConsumers();

    private static RealRocketMq reference;
    private static Broker raftMq;
    private static Site site;

    DeliveryContractTest() {
        super(site, CLOSING);
    }

    @BeforeAll
    static void connect(@TempDir Path dir) throws Exception {
        if (REFERENCE == null) {
            raftMq = Site.startRaftMq("contract", Integer.getInteger("rocketmq.nodes", 3));
            site = new Site(raftMq);
        } else {
            reference = new RealRocketMq(Path.of(REFERENCE), dir);
            reference.start();
            reference.startProxy();
            site = new Site(null);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theLastDeliveryInAMessageGroupIsItsNewestMessage(OrderRule.Event event) throws Exception {
        assumeTrue(site.isRaftMq(), "it needs the native client");
        assumeTrue(Simulation.isActive() || event != OrderRule.Event.EXPIRED_LEASE, "it freezes the consumers");
        try (OrderRule rule = new OrderRule(raftMq, event)) {
            rule.check();
        }
    }

    /** All libraries at once, so that the test waits only once for the departed canaries. */
    @Test
    void aCanaryGetsItsMessagesAndRetriesUntilItHasLeft() throws Exception {
        assumeTrue(site.isRaftMq(), "RocketMQ has no canaries");
        try (CanaryRule rule = new CanaryRule(site, CLOSING)) {
            rule.check();
        }
    }

    @AfterAll
    static void disconnect() throws Exception {
        try (RealRocketMq servers = reference;
                Broker nodes = raftMq;
                Site clients = site) {
            CLOSING.await();
        }
    }
}
