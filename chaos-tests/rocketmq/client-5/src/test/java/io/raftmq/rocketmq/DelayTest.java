package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Delay levels and timers. The timer properties are set by name, since 4.9 has no methods for them. */
@Execution(ExecutionMode.CONCURRENT)
class DelayTest {
    private final String topic = name("reminders");
    private final Clients clients = new Clients();

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void noMessageIsDeliveredEarly() throws Exception {
        DefaultMQProducer producer = clients.producer();
        long start = System.currentTimeMillis();
        producer.send(delayed("never", "DELAY", 99));
        producer.send(delayed("level", "DELAY", 1));
        producer.send(delayed("seconds", "TIMER_DELAY_SEC", 2));
        producer.send(delayed("millis", "TIMER_DELAY_MS", 2_000));
        producer.send(delayed("at", "TIMER_DELIVER_MS", start + 2_000));
        producer.send(delayed("past", "TIMER_DELIVER_MS", start - 60_000));

        List<MessageExt> received = Clients.collect(clients.pushConsumer(name("mailer"), topic, "*"));
        await("five messages", () -> received.size() >= 5);
        assertThat(bodies(received)).containsExactlyInAnyOrder("level", "seconds", "millis", "at", "past");
        // RocketMQ rounds timers down to a second. Our partitions' clocks may lag a little behind this one.
        assertThat(received)
                .filteredOn(message -> !message.getTags().equals("past"))
                .allSatisfy(message -> assertThat(message.getStoreTimestamp()).isGreaterThan(start + 900));
    }

    @Test
    void aMessageThatIsSentOnKeepsItsLevelButNotItsTimer() throws Exception {
        DefaultMQProducer producer = clients.producer();
        producer.send(delayed("level", "DELAY", 1));
        producer.send(delayed("timer", "TIMER_DELAY_SEC", 2));
        List<MessageExt> received = Clients.collect(clients.pushConsumer(name("mailer"), topic, "*"));
        await("both messages", () -> received.size() >= 2);

        long start = System.currentTimeMillis();
        for (MessageExt message : List.copyOf(received)) {
            if (message.getTags().equals("timer")) {
                MessageAccessor.putProperty(message, "TIMER_DELAY_SEC", "3600");
            }
            producer.send(message);
        }
        await("both messages again", () -> received.size() >= 4);
        assertThat(received.subList(2, 4))
                .filteredOn(message -> message.getTags().equals("level"))
                .singleElement()
                .satisfies(message -> assertThat(message.getStoreTimestamp()).isGreaterThan(start + 900));
    }

    private Message delayed(String tag, String property, long value) {
        Message message = message(topic, tag, tag);
        MessageAccessor.putProperty(message, property, Long.toString(value));
        return message;
    }
}
