package io.raftmq.rocketmq.combination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.rocketmq.combination.TrackedMessage.Kind;
import io.raftmq.rocketmq.delivery.Site;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;

final class ClassicSender implements Sender, TransactionListener {
    private final Timeline timeline;
    private final TransactionMQProducer producer = new TransactionMQProducer("classic-producers");

    ClassicSender(Cluster cluster) throws Exception {
        timeline = cluster.timeline;
        producer.setNamesrvAddr(cluster.broker.nameServers());
        producer.setInstanceName(Site.name("producer"));
        producer.setPollNameServerInterval(2_000);
        producer.setHeartbeatBrokerInterval(3_000);
        producer.batchMaxDelayMs(50); // see ClientSettings
        producer.setTransactionListener(this);
        producer.start();
    }

    @Override
    public void send(TrackedMessage tracked) throws Exception {
        Message message = new Message(tracked.topic, tracked.tag, tracked.body().getBytes(UTF_8));
        tracked.properties().forEach(message::putUserProperty);
        if (tracked.kind == Kind.URGENT) {
            message.setPriority(TrackedMessage.URGENT_PRIORITY);
        }
        if (tracked.isTimer()) {
            message.setDeliverTimeMs(timeline.instant(tracked.dueAt()).toEpochMilli());
        }
        if (tracked.lite) {
            MessageAccessor.putProperty(message, MessageConst.PROPERTY_LITE_TOPIC, tracked.messageGroup());
        } else if (tracked.kind == Kind.FIFO) {
            // A selector orders only the queue. Consumers that take leases need the message group.
            MessageAccessor.putProperty(message, MessageConst.PROPERTY_SHARDING_KEY, tracked.messageGroup());
        }
        if (tracked.isTransaction()) {
            producer.sendMessageInTransaction(message, tracked.awaitsCheck());
        } else if (tracked.kind == Kind.FIFO || tracked.number % 4 > 0) {
            // The client does not retry these, so they show every refusal.
            producer.send(message, new SelectMessageQueueByHash(), tracked.messageGroup());
        } else {
            producer.send(message);
        }
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object awaitsCheck) {
        return (Boolean) awaitsCheck ? LocalTransactionState.UNKNOW : decision(message);
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        return decision(message);
    }

    private static LocalTransactionState decision(Message message) {
        return TrackedMessage.commits(new String(message.getBody(), UTF_8))
                ? LocalTransactionState.COMMIT_MESSAGE
                : LocalTransactionState.ROLLBACK_MESSAGE;
    }

    @Override
    public void close() {
        producer.shutdown();
    }
}
