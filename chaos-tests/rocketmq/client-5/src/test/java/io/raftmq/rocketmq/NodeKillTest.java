package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.MQVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Producers with default retries and route polling, and consumers that never poll, lose one of three nodes, chosen by {@code -Dchaos.seed}. */
class NodeKillTest {
    private static final int SENDS = 100;
    private static final boolean CLIENT_4 =
            MQVersion.getVersionDesc(MQVersion.CURRENT_VERSION).startsWith("V4");

    private final List<AtomicInteger> sends = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    @Test
    void noPlainSynchronousSendFailsAndPushConsumersMove() throws Exception {
        assumeTrue(!CLIENT_4, "4.x runs this on real time");
        killANode();
    }

    /** This client fails a pending request only on a connection reset, which a simulated socket reads as an orderly close. */
    @Test
    @Tag("realtime")
    void noSendOfA4xClientFailsAndItsConsumersMove() throws Exception {
        assumeTrue(CLIENT_4, "5.x runs this on virtual time");
        killANode();
    }

    private void killANode() throws Exception {
        assumeTrue(Broker.isRaftMq(), "needs a cluster of its own");
        int victim = 1 + Math.floorMod(Long.getLong("chaos.seed", 1), 3);
        try (Broker broker = Broker.start("kill", 3, Broker.SEVERAL_LOOPS);
                Clients clients = new Clients(broker)) {
            String topic = Clients.name("orders");
            broker.raftmq("topic", "create", topic, "--partitions", "6");
            List<FailoverGroup> groups = FailoverGroup.ofBothKinds(clients);
            for (FailoverGroup group : groups) {
                group.settle();
                group.losePulls();
            }
            Map<NodeRole, DefaultMQProducer> producers = NodeRole.producers(broker, victim, topic);
            try (Loops loops = new Loops()) {
                producers.forEach((role, producer) -> keepSending(loops, role, producer, topic));
                awaitMoreSends();
                broker.kill(victim);
                awaitMoreSends();
                verifyMove(groups);
                awaitMoreSends();
            } finally {
                producers.values().forEach(DefaultMQProducer::shutdown);
            }
        }
        assertThat(failures).as("failed sends, by the role of node %d", victim).isEmpty();
    }

    /** A balancer turns the node's reset into an orderly close, which this client ignores. */
    @Test
    @Tag("realtime")
    void stuckPullsOfA4xClientAreRetakenBehindASharedAddress() throws Exception {
        assumeTrue(Broker.isRaftMq() && LoadBalancer.isInstalled(), "needs a cluster of its own, and HAProxy");
        assumeTrue(CLIENT_4, "5.x notices the close");
        try (LoadBalancer balancer = new LoadBalancer();
                Broker broker = Broker.start("retake", 3, balancer.nodeSettings());
                Clients clients = new Clients(broker)) {
            balancer.start(broker);
            List<FailoverGroup> groups = FailoverGroup.ofBothKinds(clients);
            for (FailoverGroup group : groups) {
                group.losePulls();
            }
            broker.kill(1);
            FailoverGroup.verifyConsumption(groups);
        }
    }

    private static void verifyMove(List<FailoverGroup> groups) throws Exception {
        var members = groups.stream().flatMap(group -> group.members.stream()).toList();
        await("routes fetched on demand", () -> members.stream().allMatch(FailoverGroup::hasFullRoute));
        try (Loops loops = new Loops()) {
            if (!Simulation.isActive()) {
                // On a slow machine a false alarm can use up the refresh just before the kill.
                loops.add(1_000, count -> members.forEach(FailoverGroup::poll));
            }
            FailoverGroup.verifyConsumption(groups);
        }
    }

    private void keepSending(Loops loops, NodeRole role, DefaultMQProducer producer, String topic) {
        AtomicInteger count = new AtomicInteger();
        sends.add(count);
        loops.add(1, number -> {
            try {
                SendStatus status =
                        producer.send(message(topic, "", "order " + number)).getSendStatus();
                if (status != SendStatus.SEND_OK) {
                    failures.add(role + ": " + status);
                }
            } catch (Exception e) {
                failures.add(role + ": " + e + ", caused by " + e.getCause());
            }
            if (count.incrementAndGet() > 3 * SENDS) {
                Thread.sleep(100); // saves CPU while the consumers move
            }
        });
    }

    private void awaitMoreSends() throws Exception {
        sends.forEach(count -> count.set(0));
        await(SENDS + " sends of each producer", () -> sends.stream().allMatch(count -> count.get() >= SENDS));
    }
}
