package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.name;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/** A topic of two queues, a group name, a producer and an admin client. */
final class ToolsFixture implements AutoCloseable {
    final Clients clients = new Clients();
    final String topic = name("topic");
    final String group = name("group");
    final DefaultMQAdminExt admin;
    final DefaultMQProducer producer;
    final String cluster;
    final String broker;

    ToolsFixture() throws Exception {
        admin = Mqadmin.admin(clients);
        producer = clients.producer();
        cluster = admin.examineBrokerClusterInfo()
                .getClusterAddrTable()
                .keySet()
                .iterator()
                .next();
        createTopic();
        await("the route", () -> !queues().isEmpty());
        broker = queues().get(0).getBrokerName();
    }

    @SuppressWarnings("deprecation") // the public method has other parameters in each version
    private void createTopic() throws MQClientException {
        producer.getDefaultMQProducerImpl().createTopic("TBW102", topic, 2);
    }

    private List<MessageQueue> queues() {
        try {
            return producer.fetchPublishMessageQueues(topic).stream().sorted().toList();
        } catch (MQClientException noRoute) {
            return List.of();
        }
    }

    String master() throws Exception {
        return admin.examineBrokerClusterInfo().getBrokerAddrTable().get(broker).selectBrokerAddr();
    }

    SendResult send(Message message, int queue) throws Exception {
        return producer.send(message, new MessageQueue(topic, broker, queue));
    }

    /** Sends PREFIX0, PREFIX1 and so on, alternating between the queues. Each has its body and "all" as keys. */
    List<SendResult> send(String prefix, int count) throws Exception {
        List<SendResult> sent = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Message message = Clients.message(topic, "paid", prefix + i);
            message.setKeys(prefix + i + " all");
            sent.add(send(message, i % 2));
        }
        return sent;
    }

    /** A member of the group that commits promptly; not started. */
    DefaultMQPushConsumer consumer() throws MQClientException {
        DefaultMQPushConsumer consumer = clients.pushConsumer(group, topic, "paid");
        consumer.setPersistConsumerOffsetInterval(200);
        return consumer;
    }

    /** Commits now; a consumer's first periodic commit comes only after 10 s. */
    void awaitCommitted(DefaultMQPushConsumer consumer, long messages) throws Exception {
        await("commits", () -> {
            commit(consumer);
            return committed(group) == messages;
        });
    }

    @SuppressWarnings("deprecation") // the only way to commit on demand
    private static void commit(DefaultMQPushConsumer consumer) {
        consumer.getDefaultMQPushConsumerImpl().persistConsumerOffset();
    }

    /** The sum of a group's offsets in the topic; -1 if the tool finds no route to the group. */
    long committed(String ofGroup) throws Exception {
        try {
            return admin.examineConsumeStats(ofGroup, topic).getOffsetTable().values().stream()
                    .mapToLong(queue -> queue.getConsumerOffset())
                    .sum();
        } catch (MQClientException none) {
            return -1;
        }
    }

    @Override
    public void close() {
        clients.close();
    }
}
