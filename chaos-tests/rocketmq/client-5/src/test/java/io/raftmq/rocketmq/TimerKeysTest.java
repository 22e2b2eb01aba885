package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replacing and cancelling timers without a handle. The timer properties are set by name, since 4.9 has no methods for them. */
class TimerKeysTest {
    private static final String KEY = "raftmq.timer-key";
    private static final String CANCEL = "raftmq.cancel-timer";
    private static final String MESSAGE_KEYS = "raftmq.cancel-message-keys";
    private static final String DELETE = "TIMER_DEL_UNIQKEY";

    private final String topic = name("timeouts");

    @AutoClose
    private final Clients clients = new Clients();

    private DefaultMQProducer producer;

    @BeforeEach
    void start() throws Exception {
        assumeTrue(Broker.isRaftMq());
        producer = clients.producer();
    }

    /** The example of docs/semantics/timer-keys.md. */
    @Test
    void aTimeoutIsExtendedAndThenCancelled() throws Exception {
        Message timeout = new Message(topic, "close order 17".getBytes(UTF_8));
        timeout.putUserProperty("raftmq.timer-key", "order-17");
        timeout.setDelayTimeLevel(16); // 30 minutes
        producer.send(timeout);

        timeout.setDelayTimeLevel(17); // the customer asks for an hour
        producer.send(timeout);

        Message paid = new Message(topic, "paid".getBytes(UTF_8));
        paid.putUserProperty("raftmq.cancel-timer", "order-17");
        long cancelled = producer.send(paid).getQueueOffset();

        assertThat(cancelled).isOne();
        assertThat(producer.send(paid).getQueueOffset()).isZero();
        assertNothingIsQueued();

        String guide = Files.readString(Path.of("../../../docs/semantics/timer-keys.md"));
        int from = guide.indexOf("Message timeout");
        assertThat(Files.readString(Path.of("../client-5/src/test/java/io/raftmq/rocketmq/TimerKeysTest.java")))
                .containsIgnoringWhitespaces(guide.substring(from, guide.indexOf("```", from)));
    }

    @Test
    void timerDelUniqkeyCancelsByMessageId() throws Exception {
        String due = Long.toString(System.currentTimeMillis() + 3_600_000);
        producer.send(with("kept", "TIMER_DELIVER_MS", due, "KEYS", "all"));
        for (String prefix : List.of("", topic + "+")) {
            SendResult sent = producer.send(with("timer", "TIMER_DELIVER_MS", due, "KEYS", "all"));
            assertThat(producer.send(with(
                                    "marker", "TIMER_DELIVER_MS", due, "KEYS", "all", DELETE, prefix + sent.getMsgId()))
                            .getQueueOffset())
                    .isOne();
        }
        assertThat(cancel("all")).isZero();
        assertThat(cancelMessageKey("all")).isOne();
        assertNothingIsQueued();
    }

    @Test
    void aKeyBeyondTheSixteenthCancelsToo() throws Exception {
        Message timer = with("timer", "DELAY", "18");
        timer.setKeys(IntStream.range(0, 20).mapToObj(i -> "k" + i).toList());
        producer.send(timer);
        assertThat(cancelMessageKey("k19")).isOne();
    }

    @Test
    void oneWaySendsOfAKeyKeepTheirOrder() throws Exception {
        producer.send(with("creates the topic", "DELAY", "18"));
        // One queue means one node.
        MessageQueue queue = producer.fetchPublishMessageQueues(topic).get(0);
        producer.send(with("waits for all leaders", CANCEL, "none"), queue);
        for (int i = 0; i < 5; i++) {
            producer.sendOneway(with("timer", "DELAY", "18", KEY, "gone" + i), queue);
            producer.sendOneway(with("cancel", CANCEL, "gone" + i), queue);
            producer.sendOneway(with("cancel", CANCEL, "kept" + i), queue);
            producer.sendOneway(with("timer", "DELAY", "18", KEY, "kept" + i), queue);
        }
        // Within a 5.x client, a synchronous send can overtake one-way sends.
        producer.sendOneway(new Message(topic, "last".getBytes(UTF_8)), queue);
        await("the last one-way send", () -> queued() == 1);
        for (int i = 0; i < 5; i++) {
            assertThat(producer.send(with("cancel", CANCEL, "gone" + i), queue).getQueueOffset())
                    .isZero();
            assertThat(producer.send(with("cancel", CANCEL, "kept" + i), queue).getQueueOffset())
                    .isOne();
        }
    }

    @Test
    void aPastTimeReplacesButRetriesResendsAndForwardedCopiesDoNot() throws Exception {
        producer.send(with("replaced", "DELAY", "18", KEY, "k"));
        producer.send(with("first", "TIMER_DELIVER_MS", "1", KEY, "k"));
        await("the first fires", () -> queued() == 1);
        assertThat(cancel("k")).isZero();
        producer.send(with("second", "TIMER_DELAY_SEC", "0", KEY, "k"));
        await("the second fires", () -> queued() == 2);
        producer.send(with("newer", "DELAY", "18", KEY, "k"));

        String group = name("closer");
        List<MessageExt> fired = new CopyOnWriteArrayList<>();
        List<MessageExt> retried = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer consumer = clients.pushConsumer(group, topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            boolean first = messages.get(0).getReconsumeTimes() == 0;
            (first ? fired : retried).addAll(messages);
            context.setDelayLevelWhenNextConsume(first ? 1 : -1);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();
        await("both retries", () -> bodies(retried).containsAll(List.of("first", "second")));
        assertThat(retried).allMatch(message -> "k".equals(message.getUserProperty(KEY)));

        List<String> pending = pendingIds();
        assertThat(pending).hasSize(1);
        await(
                "a dead letter",
                () -> Broker.shared()
                        .raftmq("dlq", "list", group, "--topic", topic, "--json")
                        .contains("\"attempts\""));
        int deliveries = fired.size();
        Broker.shared().raftmq("dlq", "resend", group, "--topic", topic);
        await("the resent timer", () -> fired.size() > deliveries);
        assertThat(fired.get(deliveries).getUserProperty(KEY)).isEqualTo("k");
        assertThat(pendingIds()).isEqualTo(pending);

        Message copy = new Message(topic, fired.get(0).getBody());
        MessageAccessor.setProperties(copy, new HashMap<>(fired.get(0).getProperties()));
        producer.send(copy);
        assertThat(queued()).isEqualTo(3);
        assertThat(cancel("k")).isOne();
    }

    @Test
    void whatCannotBeHonouredIsRefused() throws Exception {
        producer.send(with("timer", "DELAY", "18", KEY, "k"));
        assertRefused("needs a delay", KEY, "k");
        assertRefused("message group", KEY, "k", "DELAY", "1", "__SHARDINGKEY", "g");
        assertRefused("dedupe key", KEY, "k", "DELAY", "1", "raftmq.dedupe-key", "d");
        assertRefused("1024 bytes", KEY, "k".repeat(1_025), "DELAY", "1");
        assertRefused("transaction", KEY, "k", "TRAN_MSG", "true", "PGROUP", producer.getProducerGroup());
        assertRefused("transaction", CANCEL, "k", "TRAN_MSG", "true", "PGROUP", producer.getProducerGroup());
        assertRefused("cannot have a timer key", CANCEL, "k", KEY, "k", "DELAY", "1");
        assertRefused("true or false", CANCEL, "k", MESSAGE_KEYS, "yes");
        assertRefused("another topic", DELETE, "other+id");
        assertRefused("time has passed", DELETE, "id", "TIMER_DELIVER_MS", "1");
        assertThatThrownBy(() -> producer.send(List.of(with("plain"), with("cancel", CANCEL, "k"))))
                .hasMessageContaining("send it alone");
        assertThat(cancel("k")).isOne();
        assertNothingIsQueued();
    }

    private List<String> pendingIds() {
        return Pattern.compile("\\w+-\\d+-h\\d+")
                .matcher(Broker.shared().raftmq("timer", "list", topic))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private void assertRefused(String why, String... properties) {
        assertThatThrownBy(() -> producer.send(with("refused", properties))).hasMessageContaining(why);
    }

    private void assertNothingIsQueued() throws Exception {
        assertThat(queued()).isZero();
    }

    @SuppressWarnings("deprecation")
    private long queued() throws Exception {
        // A cluster lists each queue under two broker names.
        Set<Integer> seen = new HashSet<>();
        long messages = 0;
        for (MessageQueue queue : producer.fetchPublishMessageQueues(topic)) {
            messages += seen.add(queue.getQueueId()) ? producer.maxOffset(queue) : 0;
        }
        return messages;
    }

    private long cancel(String key) throws Exception {
        return producer.send(with("cancel", CANCEL, key)).getQueueOffset();
    }

    private long cancelMessageKey(String key) throws Exception {
        return producer.send(with("cancel", CANCEL, key, MESSAGE_KEYS, "true")).getQueueOffset();
    }

    private Message with(String body, String... properties) {
        Message message = message(topic, "timeout", body);
        for (int i = 0; i < properties.length; i += 2) {
            MessageAccessor.putProperty(message, properties[i], properties[i + 1]);
        }
        return message;
    }
}
