package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Prints how long clients stall when one of three nodes is killed, and when one is frozen. It runs only when named.
 *
 * <p>Each figure is the worst over every {@link NodeRole} of the node, and over all keys or queues. The node stays away until the
 * clients have recovered. They start just before the fault, which is nearly the worst moment: their next route poll is far off.
 */
class StallBenchmark {
    private static final int QUEUES = 3;
    private static final int PAUSE_MS = 100;
    private static final List<Integer> POLL_INTERVALS = List.of(new ClientConfig().getPollNameServerInterval(), 1_000);
    private static final Duration OBSERVE = Duration.ofSeconds(Integer.getInteger("stall.seconds", 75));

    private final Map<String, List<StallMeter>> rows = new LinkedHashMap<>();
    private final List<MQClientInstance> clients = new ArrayList<>();
    private final Deque<Runnable> shutdowns = new ArrayDeque<>();

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void measure() throws Exception {
        try (Broker broker = Broker.start("stalls", 3)) {
            for (String topic : List.of("sent", "feed1", "feed2")) {
                broker.raftmq("topic", "create", topic, "--partitions", Integer.toString(QUEUES));
            }
            measure(broker, "kill", "restart", 1);
            measure(broker, "pause", "resume", 2);
        }
    }

    private void measure(Broker broker, String fault, String repair, int node) throws Exception {
        String feed = "feed" + node;
        System.out.println(broker.raftmq("topic", "describe", feed));
        rows.clear();
        clients.clear();
        try (Loops loops = new Loops()) {
            long started = System.nanoTime();
            for (int pollMs : POLL_INTERVALS) {
                startClients(broker, node, feed, pollMs, loops);
            }
            List<StallMeter> meters =
                    rows.values().stream().flatMap(List::stream).toList();
            await("traffic on every key and queue", () -> {
                // A consumer skips its first heartbeat if its client is sending another, and would join 30 s later.
                clients.forEach(MQClientInstance::sendHeartbeatToAllBrokerWithLock);
                Thread.sleep(500);
                return meters.stream().allMatch(StallMeter::isFlowing);
            });
            meters.forEach(StallMeter::reset);
            long struck = System.nanoTime();
            broker.cluster(fault, Integer.toString(node));
            while (System.nanoTime() - struck < OBSERVE.toNanos()
                    && !meters.stream().allMatch(StallMeter::hasRecovered)) {
                Thread.sleep(PAUSE_MS);
            }
            System.out.printf(
                    Locale.ROOT,
                    "stalls: %s node %d, %.1f s after the first client started; a message every %d ms%n",
                    fault,
                    node,
                    (struck - started) / 1e9,
                    PAUSE_MS);
            rows.forEach((row, ofRow) -> System.out.printf("stalls:   %-52s %s%n", row, StallMeter.summary(ofRow)));
            broker.cluster(repair, Integer.toString(node));
        } finally {
            while (!shutdowns.isEmpty()) {
                shutdowns.pop().run();
            }
        }
    }

    private void startClients(Broker broker, int node, String feed, int pollMs, Loops loops) throws Exception {
        Map<NodeRole, DefaultMQProducer> producers =
                NodeRole.producers(broker, node, "sent", producer -> producer.setPollNameServerInterval(pollMs));
        String settings = "pollNameServerInterval=" + pollMs + ", ";
        for (DefaultMQProducer producer : producers.values()) {
            shutdowns.push(producer::shutdown);
            clients.add(producer.getDefaultMQProducerImpl().getMqClientFactory());
            keepSending(loops, meter(settings + "plain sends"), () -> producer.send(message("sent", "", "plain")));
            // Each queue is listed under both broker names.
            for (int i = 0; i < 2 * QUEUES; i++) {
                int key = i;
                keepSending(loops, meter(settings + "selector sends"), () -> select(producer, "sent", key));
            }
            startConsumer(producer, feed, settings + "push consumption", false);
            startConsumer(producer, feed, settings + "orderly consumption", true);
        }
        if (pollMs == POLL_INTERVALS.get(0)) {
            // This producer does not send through the node, so consumers lack messages only during elections.
            DefaultMQProducer feeder = producers.get(NodeRole.NAME_SERVER);
            for (int i = 0; i < QUEUES; i++) {
                int key = i;
                keepSending(loops, meter("the consumers' supply"), () -> select(feeder, feed, key));
            }
        }
    }

    private static SendResult select(DefaultMQProducer producer, String topic, int key) throws Exception {
        return producer.send(
                message(topic, "", "keyed"), (queues, message, argument) -> queues.get(key % queues.size()), key);
    }

    private static void keepSending(Loops loops, StallMeter meter, Callable<SendResult> send) {
        loops.add(PAUSE_MS, count -> {
            try {
                send.call();
                meter.succeeded();
            } catch (Exception e) {
                meter.failed();
            }
        });
    }

    /** The only member of its group. It has the producer's instance name, and so its connections and routes. */
    private void startConsumer(DefaultMQProducer producer, String topic, String row, boolean orderly)
            throws MQClientException {
        List<StallMeter> queues = new ArrayList<>();
        for (int i = 0; i < QUEUES; i++) {
            queues.add(meter(row));
        }
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(name("group"));
        consumer.resetClientConfig(producer);
        consumer.subscribe(topic, "*");
        if (orderly) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                received(queues, messages);
                return ConsumeOrderlyStatus.SUCCESS;
            });
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                received(queues, messages);
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
        }
        consumer.start();
        shutdowns.push(consumer::shutdown);
    }

    private static void received(List<StallMeter> queues, List<MessageExt> messages) {
        messages.forEach(message -> queues.get(message.getQueueId()).succeeded());
    }

    private StallMeter meter(String row) {
        StallMeter meter = new StallMeter();
        rows.computeIfAbsent(row, key -> new ArrayList<>()).add(meter);
        return meter;
    }
}
