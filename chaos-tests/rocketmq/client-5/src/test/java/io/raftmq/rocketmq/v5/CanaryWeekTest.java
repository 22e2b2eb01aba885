package io.raftmq.rocketmq.v5;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Clients;
import io.raftmq.rocketmq.TestTopic;
import io.raftmq.simulation.Simulation;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A concurrent and an orderly group go through a team's deploys and failures. All that is finished is committed before each step, so no
 * message may be finished twice, unless it was sent during a failover. A body names the message's mark, queue and number.
 */
@Tag("release")
@SuppressWarnings("deprecation")
class CanaryWeekTest {
    private static final int COMMIT_MS = 11_000;

    private final Map<Kind, List<String>> finished = new EnumMap<>(Kind.class);
    private final List<String> sent = new ArrayList<>();
    private final Set<String> sentDuringFailover = new HashSet<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private Broker broker;
    private Clients clients;
    private TestTopic topic;

    private enum Kind {
        CONCURRENT,
        ORDERLY
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void nothingCommittedIsRepeatedAndNoSideWaitsForTheOther() throws Exception {
        assumeTrue(Broker.isRaftMq() && Simulation.isActive(), "counts repeats exactly");
        try (Broker started = Broker.start("canary-week", 3);
                Clients all = new Clients(started)) {
            broker = started;
            clients = all;
            try {
                runWeek();
            } finally {
                ended.countDown();
            }
        }
    }

    private void runWeek() throws Exception {
        topic = TestTopic.create(clients, 2);
        for (Kind kind : Kind.values()) {
            finished.put(kind, new CopyOnWriteArrayList<>());
            broker.raftmq("group", "alter", kind.name(), "--canary-property", "env");
        }
        Version stable = new Version("");
        expect("the stable version", send("plain"));

        Version gray = new Version("gray");
        gray.hangsAt = "gray-retry";
        sendUntilItGetsThem(gray);
        List<String> stuck = send("gray-retry");
        await("its retries", () -> gray.hung.containsAll(stuck));
        expect("retries beside a canary that hangs in its own", send("plain-retry"));
        gray.hangsAt = "gray";
        stuck.addAll(send("gray"));
        expect("a canary that hangs", send("plain"));

        broker.kill(1);
        expect("a failed node", sendDuringFailover());
        broker.restart(1);
        broker.kill(2);
        expect("another failed node", sendDuringFailover());
        broker.restart(2);

        Version blue = new Version("blue");
        sendUntilItGetsThem(blue);
        expect("a second canary", send("plain"));
        gray.shutDown();
        expect("a rollback", stuck);

        stable.hangsAt = "plain";
        List<String> waiting = send("plain");
        expect("stable members that hang", send("blue-retry"));
        blue.shutDown();
        Thread.sleep(COMMIT_MS);
        blue = new Version("blue");
        sendUntilItGetsThem(blue);
        stable.shutDown();
        new Version("");
        expect("a restart of both", waiting);

        blue.crash();
        expect("a canary's crash", send("blue"));
        expect("the stable version alone", send("plain"));

        finished.values().forEach(bodies -> assertThat(bodies).containsAll(sent));
        for (String key : List.of("plain-0", "plain-1", "gray-0", "gray-1", "blue-0", "blue-1")) {
            assertThat(withoutFailoverRepeats(finished.get(Kind.ORDERLY)).stream()
                            .filter(body -> body.startsWith(key)))
                    .containsExactlyElementsOf(
                            sent.stream().filter(body -> body.startsWith(key)).toList());
        }
        await("no lag", () -> broker.raftmq("group", "describe", "CONCURRENT").contains(", lag 0"));
    }

    /** Until a canary has taken all queues, the stable members may get its messages. */
    private void sendUntilItGetsThem(Version canary) throws Exception {
        Thread.sleep(3 * COMMIT_MS);
        List<String> marked = send(canary.mark);
        expect("the canary " + canary.mark, marked);
        assertThat(canary.done).filteredOn(marked::contains).hasSize(marked.size() * Kind.values().length);
    }

    private void expect(String step, List<String> bodies) throws Exception {
        for (Kind kind : Kind.values()) {
            await(
                    step + ": " + kind + " gets " + bodies,
                    () -> finished.get(kind).containsAll(bodies));
        }
        Thread.sleep(COMMIT_MS);
        finished.forEach((kind, all) ->
                assertThat(withoutFailoverRepeats(all)).as(step + ": " + kind).doesNotHaveDuplicates());
    }

    /** A client can fetch these from another node before it is known there. It is then sent back to its last commit. */
    private List<String> sendDuringFailover() throws Exception {
        List<String> bodies = send("plain");
        sentDuringFailover.addAll(bodies);
        return bodies;
    }

    private List<String> withoutFailoverRepeats(List<String> bodies) {
        Set<String> seen = new HashSet<>();
        return bodies.stream()
                .filter(body -> seen.add(body) || !sentDuringFailover.contains(body))
                .toList();
    }

    private List<String> send(String what) throws Exception {
        List<String> bodies = new ArrayList<>();
        for (MessageQueue queue : topic.queues()) {
            String body = what + "-" + queue.getQueueId() + "-" + sent.size();
            Message message = message(topic.name(), "paid", body);
            if (!what.startsWith("plain")) {
                message.putUserProperty("env", what.split("-")[0]);
            }
            await("the send of " + body, () -> trySend(message, queue));
            sent.add(body);
            bodies.add(body);
        }
        return bodies;
    }

    /** A send to a chosen queue is not retried by the client. */
    private boolean trySend(Message message, MessageQueue queue) throws Exception {
        try {
            return topic.producer().send(message, queue) != null;
        } catch (RemotingException e) {
            Thread.sleep(1_000);
            return false;
        }
    }

    /** A member of each group. It fails at the first attempt of a body with "retry". */
    private final class Version {
        final String mark;
        final List<String> done = new CopyOnWriteArrayList<>();
        final List<String> hung = new CopyOnWriteArrayList<>();
        final List<DefaultMQPushConsumer> consumers = new ArrayList<>();
        volatile String hangsAt = "never";

        /** @param mark empty for the stable version */
        Version(String mark) throws Exception {
            this.mark = mark;
            for (Kind kind : Kind.values()) {
                DefaultMQPushConsumer consumer = clients.pushConsumer(kind.name(), topic.name(), "*");
                if (!mark.isEmpty()) {
                    consumer.subscribe(topic.name(), MessageSelector.bySql("env = '" + mark + "'"));
                }
                if (kind == Kind.ORDERLY) {
                    consumer.registerMessageListener(
                            (MessageListenerOrderly) (messages, context) -> process(kind, messages)
                                    ? ConsumeOrderlyStatus.SUCCESS
                                    : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
                } else {
                    consumer.registerMessageListener(
                            (MessageListenerConcurrently) (messages, context) -> process(kind, messages)
                                    ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                                    : ConsumeConcurrentlyStatus.RECONSUME_LATER);
                }
                consumer.start();
                consumers.add(consumer);
            }
        }

        private boolean process(Kind kind, List<MessageExt> messages) {
            String body = bodies(messages).get(0);
            if (body.contains("retry") && messages.get(0).getReconsumeTimes() == 0) {
                return false;
            }
            if (body.startsWith(hangsAt)) {
                if (kind == Kind.CONCURRENT) {
                    hung.add(body);
                }
                Uninterruptibles.awaitUninterruptibly(ended);
                return false;
            }
            done.add(body);
            return finished.get(kind).add(body);
        }

        void shutDown() {
            consumers.forEach(DefaultMQPushConsumer::shutdown);
        }

        void crash() {
            consumers.forEach(consumer -> consumer.getDefaultMQPushConsumerImpl()
                    .getmQClientFactory()
                    .getMQClientAPIImpl()
                    .shutdown());
        }
    }
}
