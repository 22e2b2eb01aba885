package io.raftmq.rocketmq.delivery;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.grpc.RealRocketMq;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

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

    @AfterAll
    static void disconnect() throws Exception {
        try (RealRocketMq servers = reference;
                Broker nodes = raftMq;
                Site clients = site) {
            CLOSING.await();
        }
    }
}
