package io.raftmq.broker.system.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.FetchRequest;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Old messages are held back while others send, and come all the same, whether their reader would wait for news or not. */
@Tag("cluster")
class GivingWayTest {
    private static final Map<String, String> ALWAYS_TOO_BUSY = Map.of("catch-up.cpu.percent", "1");

    @Test
    void heldBackMessagesCome(@TempDir Path dir) throws Exception {
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir, ALWAYS_TOO_BUSY))) {
            long old = node.createTopic("old");
            long busy = node.createTopic("busy");
            byte[] body = new byte[64 << 10];
            node.produce(old, body);
            for (int maxWaitMs : new int[] {0, 60_000}) {
                double before = heldBack(node);
                Nodes.await("an answer was held back", () -> {
                    node.produce(busy, body);
                    assertThat(SingleNode.bodies(fetch(node, old, maxWaitMs))).containsExactly(body);
                    return heldBack(node) > before;
                });
            }
        }
    }

    @Test
    void whoIsHeldBackGetsLessThanItAskedFor(@TempDir Path dir) throws Exception {
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir, ALWAYS_TOO_BUSY))) {
            long old = node.createTopic("old");
            long busy = node.createTopic("busy");
            for (int i = 0; i < 12; i++) {
                node.produce(old, new byte[256 << 10]);
            }
            Nodes.await("an answer was held back and shortened", () -> {
                double before = heldBack(node);
                node.produce(busy, new byte[1]);
                int batches = SingleNode.bodies(node.fetch(old, 0, 4 << 20)).size();
                assertThat(batches).isBetween(heldBack(node) > before ? 1 : 12, 12);
                return batches < 12;
            });
        }
    }

    /** A node that took its machine for idle would raise the pace with each answer, and never come back to the slowest. */
    @Test
    @Tag("realtime")
    void thePaceStaysTheSlowestOnABusyMachine(@TempDir Path dir) throws Exception {
        ExecutorService others = keepATenthOfTheProcessorsBusy();
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir, ALWAYS_TOO_BUSY))) {
            long old = node.createTopic("old");
            long busy = node.createTopic("busy");
            Nodes.await(
                    "an old message", () -> !node.send(old, new byte[512 << 10]).failed());
            double secondsAtTheSlowest = 0.0625;
            Nodes.await("an answer was held back for as long as can be, after a second of pauses", () -> {
                double before = heldBack(node);
                node.send(busy, new byte[1]);
                fetch(node, old, 0);
                return before > 1 && heldBack(node) - before >= secondsAtTheSlowest;
            });
        } finally {
            others.shutdownNow();
        }
    }

    @Test
    @Tag("realtime")
    void readersShareTheSlowestPace(@TempDir Path dir) throws Exception {
        ExecutorService others = keepATenthOfTheProcessorsBusy();
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir, ALWAYS_TOO_BUSY))) {
            long old = node.createTopic("old");
            long busy = node.createTopic("busy");
            Nodes.await(
                    "an old message", () -> !node.send(old, new byte[512 << 10]).failed());
            int readers = 3;
            double secondsForOneAloneAtMost = 0.063;
            byte[] request = SingleNode.fetching(old, 0, 1 << 20).toByteArray();
            Nodes.await("readers were held back for longer together than each can be alone", () -> {
                double before = heldBack(node);
                node.send(busy, new byte[1]);
                for (int reader = 0; reader < readers; reader++) {
                    node.probe.send(WireProbe.frame(ApiKey.FETCH.id(), 0, reader, request, new byte[0]));
                }
                for (int reader = 0; reader < readers; reader++) {
                    assertThat(SingleNode.bodies(node.probe.read())).hasSize(1);
                }
                return heldBack(node) - before > readers * secondsForOneAloneAtMost;
            });
        } finally {
            others.shutdownNow();
        }
    }

    private static ExecutorService keepATenthOfTheProcessorsBusy() {
        ExecutorService threads = Executors.newCachedThreadPool();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i += 10) {
            threads.execute(() -> {
                while (!Thread.interrupted()) {
                    Thread.onSpinWait();
                }
            });
        }
        return threads;
    }

    private static WireProbe.Reply fetch(SingleNode node, long topic, int maxWaitMs) throws Exception {
        FetchRequest request = FetchRequest.newBuilder()
                .setTopicUid(topic)
                .setMaxWaitMs(maxWaitMs)
                .build();
        return node.ask(ApiKey.FETCH, request);
    }

    private static double heldBack(SingleNode node) {
        return node.node.view().counters().heldBackSeconds();
    }
}
