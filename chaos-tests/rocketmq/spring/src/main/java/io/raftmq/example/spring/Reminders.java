package io.raftmq.example.spring;

import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.springframework.stereotype.Component;

/** Receives the delayed messages. They share a topic with the orders and are selected by their tag. */
@Component
@RocketMQMessageListener(topic = "shop-orders", selectorExpression = "reminder", consumerGroup = "shop-reminders")
class Reminders implements RocketMQListener<OrderEvent> {
    private final Journal journal;

    Reminders(Journal journal) {
        this.journal = journal;
    }

    @Override
    public void onMessage(OrderEvent reminder) {
        journal.add(reminder);
    }
}
