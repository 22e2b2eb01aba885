package io.raftmq.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.platform.commons.support.ReflectionSupport;

/** The RocketMQ clients of one test. Each has its own connections, and all are shut down with this object. */
public final class Clients implements AutoCloseable {
    /** The clients' default on virtual time. On real time a busy machine must not fail a request. */
    public static final int TIMEOUT_MS = Simulation.isActive() ? new ClientConfig().getMqClientApiTimeout() : 30_000;

    private static final Duration DEADLINE = Duration.ofSeconds(120);
    private static final String RUN = Long.toString(System.currentTimeMillis(), 36);
    private static final AtomicInteger NAMES = new AtomicInteger();

    private final Broker broker;
    private final Deque<Runnable> shutdowns = new ArrayDeque<>();

    public Clients() {
        this(Broker.shared());
    }

    public Clients(Broker broker) {
        this.broker = broker;
    }

    /** A name for a topic or group that no other test uses. */
    public static String name(String prefix) {
        return prefix + "_" + RUN + "_" + NAMES.incrementAndGet();
    }

    public static Message message(String topic, String tag, String body) {
        return new Message(topic, tag, body.getBytes(UTF_8));
    }

    public static List<String> bodies(List<? extends Message> messages) {
        return messages.stream()
                .map(message -> new String(message.getBody(), UTF_8))
                .toList();
    }

    public static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + DEADLINE + ": " + what);
            }
            Thread.sleep(20);
        }
    }

    /** Points any client at the cluster, and runs {@code shutdown} when the test ends. */
    public <C extends ClientConfig> C add(C client, java.util.function.Consumer<C> shutdown) {
        client.setNamesrvAddr(broker.nameServers());
        client.setInstanceName(name("client"));
        extendTimeoutsOnRealTime(client);
        if (client instanceof DefaultMQProducer producer) {
            slowBatchPolling(producer);
        }
        shutdowns.push(() -> shutdown.accept(client));
        return client;
    }

    /** Batching is off, but its two threads would still wake every 5 ms. */
    private static void slowBatchPolling(DefaultMQProducer producer) {
        ReflectionSupport.findMethod(DefaultMQProducer.class, "batchMaxDelayMs", int.class) // not in 4.x
                .ifPresent(setter -> ReflectionSupport.invokeMethod(setter, producer, 50));
    }

    public static void extendTimeoutsOnRealTime(ClientConfig client) {
        if (!Simulation.isActive()) {
            client.setMqClientApiTimeout(TIMEOUT_MS);
            if (client instanceof DefaultMQProducer producer) {
                producer.setSendMsgTimeout(TIMEOUT_MS);
            }
        }
    }

    /** A started producer. */
    public DefaultMQProducer producer() throws MQClientException {
        DefaultMQProducer producer = add(new DefaultMQProducer(name("producers")), DefaultMQProducer::shutdown);
        producer.start();
        return producer;
    }

    /** A push consumer that starts at the first offset; it has no listener and is not started. */
    public DefaultMQPushConsumer pushConsumer(String group, String topic, String tags) throws MQClientException {
        DefaultMQPushConsumer consumer = add(new DefaultMQPushConsumer(group), DefaultMQPushConsumer::shutdown);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, tags);
        return consumer;
    }

    /** Starts a consumer with a concurrent listener that accepts everything, and returns what it receives. */
    public static List<MessageExt> collect(DefaultMQPushConsumer consumer) throws MQClientException {
        List<MessageExt> received = new CopyOnWriteArrayList<>();
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            received.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return received;
    }

    @Override
    public void close() {
        shutdowns.forEach(Runnable::run);
    }
}
