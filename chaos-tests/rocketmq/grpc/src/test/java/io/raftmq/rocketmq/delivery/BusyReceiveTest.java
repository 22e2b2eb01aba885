package io.raftmq.rocketmq.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.chaos.tier.TierProbe;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.grpc.Fixture;
import io.raftmq.simulation.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** A new metadata leader refuses to convert a group until it knows that the former members are gone. */
class BusyReceiveTest {
    @Test
    void aRefusedPushConsumerDoesNotFloodTheNode() throws Exception {
        assumeTrue(Simulation.isActive(), "needs virtual time");
        try (Broker broker = Broker.start("busy-receive", 1);
                Site site = new Site(broker)) {
            Set<String> received = ConcurrentHashMap.newKeySet();
            String topic = site.createTopic("orders");
            Member member =
                    new Member(site.declare("billing", 1), Map.of(topic, "*"), Site.name("client"), received::add);
            try (var unused = Library.CLASSIC.start(site, member)) {
                site.send(topic, "paid", "before");
                Fixture.await("the classic delivery", () -> received.contains("before"));
            }
            site.send(topic, "paid", "after");
            broker.restart(1);

            Instant start = Instant.now();
            try (var unused = Library.GRPC.start(site, member)) {
                Fixture.await("the gRPC delivery", () -> received.contains("after"));

                long seconds = Duration.between(start, Instant.now()).toSeconds();
                assertThat(TierProbe.metric(site.httpAddresses().get(0), "raftmq_grpc_refused_total"))
                        .isBetween(1L, 5 * seconds);
            }
        }
    }
}
