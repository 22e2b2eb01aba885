package io.raftmq.broker.gateway.grpc.send;

import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.client.wire.proto.GatewayProducer;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** What the gateway keeps for a producer. Owned by the client's event loop. */
public final class Publisher implements Client.Role {
    /** How long a producer counts as answering checks: the longest pause between two rounds, and its request timeout. */
    static final Duration ANSWER_TIME = Duration.ofSeconds(8);

    private static final int MAX_TOPICS = 1_000;
    private static final AtomicLong CONNECTIONS = new AtomicLong();

    private final Client client;
    /** The topics about whose transactions it can be asked; true once it has sent a half message there. */
    private final Map<String, Boolean> topics = new LinkedHashMap<>();

    /** By topic uid. */
    private final Map<Long, AtomicInteger> turns = new HashMap<>();

    private final long connection = CONNECTIONS.incrementAndGet();
    private long answeringUntilNanos = System.nanoTime();

    private Publisher(Client client) {
        this.client = client;
    }

    public static Publisher of(Client client) {
        return client.role(Publisher.class, Publisher::new);
    }

    /** A topic in the producer's settings. */
    public void declare(String topic) {
        if (topics.size() < MAX_TOPICS) {
            topics.putIfAbsent(topic, false);
        }
    }

    void sentHalf(String topic) {
        declare(topic);
        topics.replace(topic, true);
    }

    void sentChecks() {
        answeringUntilNanos = System.nanoTime() + ANSWER_TIME.toNanos();
    }

    GatewayProducer describe() {
        var image = client.image();
        var user = client.user();
        Rpc stream = client.telemetry();
        int nodeId = client.node().config().nodeId();
        GatewayProducer.Builder producer = GatewayProducer.newBuilder()
                .setClientId(client.id())
                .setUser(user == null ? "" : user.name())
                .setNodeId(nodeId)
                .setStandby(
                        image.node(nodeId).filter(image.sites()::servesClients).isEmpty())
                .setConnection(connection)
                .setReady(stream != null && stream.isReady())
                .setAnswering(System.nanoTime() - answeringUntilNanos < 0);
        topics.forEach((name, sentHalf) -> image.topic(name).ifPresent(topic -> {
            producer.addTopics(topic.uid());
            if (sentHalf) {
                producer.addHalfTopics(topic.uid());
            }
        }));
        return producer.build();
    }

    /**
     * The turn of a topic's partitions. It advances when a send completes, on any thread, and not with each message, so that
     * concurrent sends share a partition and with it a Raft entry.
     */
    AtomicInteger turn(Topic topic) {
        if (turns.size() > MAX_TOPICS) {
            turns.clear();
        }
        return turns.computeIfAbsent(
                topic.uid(),
                uid -> new AtomicInteger(ThreadLocalRandom.current().nextInt(topic.writeQueues())));
    }

    /** The partition whose turn it is, or the next one that has a leader. */
    int partition(Topic topic, int turn) {
        for (int skipped = 0; skipped < topic.writeQueues(); skipped++) {
            int partition = Math.floorMod(turn + skipped, topic.writeQueues());
            if (client.server().node().api().leaderOf(topic.uid(), partition) >= 0) {
                return partition;
            }
        }
        return Math.floorMod(turn, topic.writeQueues());
    }
}
