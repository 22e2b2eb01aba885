package io.raftmq.example.spring;

import org.apache.rocketmq.spring.annotation.ConsumeMode;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.springframework.stereotype.Component;

/** Receives the statuses of each order in the sequence in which they were sent. */
@Component
@RocketMQMessageListener(topic = "shop-statuses", consumerGroup = "shop-tracking", consumeMode = ConsumeMode.ORDERLY)
class Tracking implements RocketMQListener<OrderEvent> {
    private final Journal journal;

    Tracking(Journal journal) {
        this.journal = journal;
    }

    @Override
    public void onMessage(OrderEvent status) {
        journal.add(status);
    }
}
