package io.raftmq.rocketmq.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.rocketmq.Loops;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;

/** Native, classic and gRPC producers that keep sending plain and ordered messages to a fixture's topic. */
final class SteadySends {
    private static final int PAUSE_MS = 200;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Loops loops = new Loops();

    interface Disturbance {
        void run() throws Exception;
    }

    private interface Sender {
        void send(String body) throws Exception;
    }

    private SteadySends() {}

    /** Also checks that every acknowledged message is stored. */
    static void assertNoneFails(Fixture fixture, Disturbance disturbance) throws Exception {
        SteadySends sends = new SteadySends();
        sends.sendDuring(fixture, disturbance);

        assertThat(sends.failures).isEmpty();
        try (var stored = Fixture.admin().find(MessageQuery.byTime(fixture.topic, null, null))) {
            assertThat(stored.map(MessageView::bodyAsString)).containsAll(sends.acknowledged);
        }
    }

    private void sendDuring(Fixture fixture, Disturbance disturbance) throws Exception {
        var grpc = fixture.producer();
        DefaultMQProducer classic = new DefaultMQProducer("steady_producers");
        ClientSettings.configure(classic, Fixture.broker().nameServers());
        classic.setPollNameServerInterval(1_000); // a stopping node waits for the next poll
        classic.start();
        try (var own = Fixture.nativeClient().producer();
                loops) {
            keepSending(
                    "native",
                    body -> own.send(io.raftmq.client.Message.builder(fixture.topic)
                            .body(body)
                            .build()));
            keepSending("grpc", body -> grpc.send(fixture.message(body).build()));
            keepSending(
                    "fifo",
                    body -> grpc.send(fixture.message(body).setMessageGroup("a").build()));
            keepSending("plain", body -> classic.send(new Message(fixture.topic, body.getBytes(UTF_8))));
            keepSending(
                    "selector",
                    body -> classic.send(
                            new Message(fixture.topic, body.getBytes(UTF_8)),
                            (queues, message, key) -> queues.get(Math.floorMod(key.hashCode(), queues.size())),
                            body));
            disturbance.run();
        } finally {
            classic.shutdown();
        }
    }

    private void keepSending(String kind, Sender sender) throws Exception {
        sender.send(kind);
        acknowledged.add(kind);
        loops.add(PAUSE_MS, count -> {
            try {
                sender.send(kind + count);
                acknowledged.add(kind + count);
            } catch (Exception e) {
                failures.add(Instant.now() + " " + kind + count + ": " + e);
            }
        });
    }
}
