package io.raftmq.rocketmq.combination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Admin;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.GroupLedger.Part;
import io.raftmq.client.MessageView;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.rocketmq.delivery.Site;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.apache.rocketmq.common.message.Message;

/** One feature's part in {@link SurvivalTest}. Its topic and its group share a name. */
abstract class SurvivalCase implements AutoCloseable {
    final String name;
    final int partitions;
    /** Replaced after the disruption. */
    Site site;

    private final Deque<AutoCloseable> clients = new ArrayDeque<>();

    SurvivalCase(String name, int partitions) {
        this.name = name;
        this.partitions = partitions;
    }

    /** Runs before the disruption. */
    abstract void prepare() throws Exception;

    /** Runs after it, and must repeat no setting. */
    abstract void verify() throws Exception;

    Admin admin() {
        return site.nativeClient().admin();
    }

    Message message(String body) {
        return new Message(name, body.getBytes(UTF_8));
    }

    void send(Message message) throws Exception {
        site.classicClient().send(message);
    }

    SimpleConsumer consumer() {
        return keep(site.nativeClient()
                .simpleConsumer(SimpleConsumerOptions.builder(name)
                        .subscribe(name)
                        .startFrom(StartFrom.earliest())
                        .build()));
    }

    /** Receives and acknowledges one message at a time. */
    static List<String> take(SimpleConsumer consumer, int count) throws Exception {
        List<String> bodies = new ArrayList<>();
        eventually(() -> {
            while (bodies.size() < count) {
                List<MessageView> received = consumer.receive(1, Duration.ofMinutes(1), Duration.ofSeconds(5));
                assertThat(received).as("the message after %s", bodies).isNotEmpty();
                bodies.add(received.get(0).bodyAsString());
                consumer.ack(received);
            }
        });
        return bodies;
    }

    /** Waits until the ledger has exactly these messages. */
    void awaitLedger(Part finishedAs, int finished, int waiting) throws Exception {
        eventually(() -> {
            GroupLedger ledger = admin().groupLedger(name);
            GroupLedger.Counts counts = ledger.counts(name);
            assertThat(ledger).matches(GroupLedger::isComplete).matches(GroupLedger::isBalanced);
            assertThat(new long[] {counts.of(finishedAs), counts.of(Part.WAITING), counts.total()})
                    .as("%s", counts)
                    .containsExactly(finished, waiting, finished + waiting);
        });
    }

    static void eventually(Timeline.Action check) throws Exception {
        new Timeline().within(90, check);
    }

    <T extends AutoCloseable> T keep(T client) {
        clients.push(client);
        return client;
    }

    void close(AutoCloseable client) throws Exception {
        clients.remove(client);
        client.close();
    }

    /** Closes the clients that are open. */
    @Override
    public void close() throws Exception {
        while (!clients.isEmpty()) {
            clients.pop().close();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
