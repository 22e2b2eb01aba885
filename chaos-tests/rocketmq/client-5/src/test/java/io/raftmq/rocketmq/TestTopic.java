package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.message;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageQueue;

/** A new topic for a test of consumers, created by a first message with the body "seed" in queue 0. */
public record TestTopic(DefaultMQProducer producer, String name, List<MessageQueue> queues) {
    public static TestTopic create(Clients clients, int queues) throws Exception {
        return create(clients, Clients.name("topic"), queues);
    }

    public static TestTopic create(Clients clients, String topic, int count) throws Exception {
        DefaultMQProducer producer = clients.producer();
        producer.setDefaultTopicQueueNums(count);
        producer.send(message(topic, "seed", "seed"), (queues, message, argument) -> queues.get(0), null);
        List<MessageQueue> readable = new ArrayList<>();
        await("the route of " + topic, () -> {
            try {
                return readable.addAll(producer.getDefaultMQProducerImpl()
                        .getmQClientFactory()
                        .getMQAdminImpl()
                        .fetchSubscribeMessageQueues(topic));
            } catch (MQClientException notYet) {
                return false;
            }
        });
        readable.sort(null);
        return new TestTopic(producer, topic, readable);
    }

    public MessageQueue first() {
        return queues.get(0);
    }

    public void send(String tag, String... bodies) throws Exception {
        for (String body : bodies) {
            producer.send(message(name, tag, body), first());
        }
    }

    /** Sends one message to each queue and returns their bodies. */
    public List<String> sendToAll(String tag) throws Exception {
        List<String> sent = new ArrayList<>();
        for (MessageQueue queue : queues) {
            sent.add(tag + "-" + queue.getQueueId());
            producer.send(message(name, tag, tag + "-" + queue.getQueueId()), queue);
        }
        return sent;
    }

    /** The queues of this topic that the consumer has taken. */
    @SuppressWarnings("deprecation")
    public Set<MessageQueue> takenBy(DefaultMQPushConsumer consumer) {
        return consumer.getDefaultMQPushConsumerImpl().getRebalanceImpl().getProcessQueueTable().entrySet().stream()
                .filter(entry -> entry.getKey().getTopic().equals(name)
                        && !entry.getValue().isDropped())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Waits until the consumer would commit the end of every queue. Its listener returns before that. */
    @SuppressWarnings("deprecation")
    public void awaitConsumed(DefaultMQPushConsumer consumer) throws Exception {
        for (MessageQueue queue : takenBy(consumer)) {
            long end = producer.maxOffset(queue);
            await(
                    "the end of " + queue,
                    () -> end == 0
                            || consumer.getOffsetStore().readOffset(queue, ReadOffsetType.READ_FROM_MEMORY) == end);
        }
    }
}
