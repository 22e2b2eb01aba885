package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients with message tracing. A real RocketMQ needs traceTopicEnable=true. */
class TraceTest {
    private final Clients clients = new Clients();

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void producerAndConsumerWriteToTheTraceTopic() throws Exception {
        String topic = name("orders");
        String group = name("billing");
        DefaultMQProducer producer =
                clients.add(new DefaultMQProducer(name("shop"), true, null), DefaultMQProducer::shutdown);
        producer.start();
        String id = producer.send(message(topic, "paid", "traced")).getMsgId();
        DefaultMQPushConsumer consumer =
                clients.add(new DefaultMQPushConsumer(group, true, null), DefaultMQPushConsumer::shutdown);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        Clients.collect(consumer);

        List<MessageExt> traces = Clients.collect(clients.pushConsumer(name("tracer"), "RMQ_SYS_TRACE_TOPIC", "*"));
        await(
                "traces of the send and of the consumption",
                () -> bodies(traces).stream()
                        .flatMap(body -> List.of(body.split("\u0002")).stream())
                        .filter(trace -> trace.contains(id))
                        .map(trace -> trace.substring(0, trace.indexOf('\u0001')))
                        .toList()
                        .containsAll(List.of("Pub", "SubBefore", "SubAfter")));
        assertThat(traces).anySatisfy(trace -> assertThat(trace.getKeys()).contains(id));
    }
}
