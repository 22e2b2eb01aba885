package io.raftmq.example.spring;

import java.util.HashSet;
import java.util.Set;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.springframework.messaging.Message;

/** The local transaction: an order's message is delivered only if its books could be reserved. The fields stand for a database. */
@RocketMQTransactionListener
class Stock implements RocketMQLocalTransactionListener {
    static final String ORDER_ID = "orderId";

    private final Set<String> reserved = new HashSet<>();
    private int books = 5;

    @Override
    public synchronized RocketMQLocalTransactionState executeLocalTransaction(Message message, Object argument) {
        Order order = (Order) argument;
        if (order.books() > books) {
            return RocketMQLocalTransactionState.ROLLBACK;
        }
        books -= order.books();
        reserved.add(order.id());
        return RocketMQLocalTransactionState.COMMIT;
    }

    /** The broker calls this if the decision did not reach it. */
    @Override
    public synchronized RocketMQLocalTransactionState checkLocalTransaction(Message message) {
        return reserved.contains(message.getHeaders().get(ORDER_ID, String.class))
                ? RocketMQLocalTransactionState.COMMIT
                : RocketMQLocalTransactionState.ROLLBACK;
    }
}
