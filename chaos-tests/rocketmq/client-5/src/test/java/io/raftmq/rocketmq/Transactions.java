package io.raftmq.rocketmq;

import java.util.function.Function;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/** Transactional producers for tests. */
final class Transactions {
    private Transactions() {}

    /** A started producer with the given local transaction and check. */
    static TransactionMQProducer producer(
            Clients clients,
            String group,
            Function<Message, LocalTransactionState> execute,
            Function<MessageExt, LocalTransactionState> check)
            throws MQClientException {
        TransactionMQProducer producer = clients.add(new TransactionMQProducer(group), TransactionMQProducer::shutdown);
        producer.setHeartbeatBrokerInterval(500);
        producer.setPollNameServerInterval(500);
        producer.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
                return execute.apply(message);
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return check.apply(message);
            }
        });
        producer.start();
        return producer;
    }

    /** The decision that a message's tag names. */
    static LocalTransactionState byTag(Message message) {
        return LocalTransactionState.valueOf(message.getTags());
    }
}
