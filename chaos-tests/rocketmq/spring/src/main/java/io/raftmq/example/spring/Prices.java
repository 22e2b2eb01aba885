package io.raftmq.example.spring;

import java.util.Map;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.core.RocketMQReplyListener;
import org.springframework.stereotype.Component;

/** Replies to a request with the price of an item, in cents. */
@Component
@RocketMQMessageListener(topic = "shop-prices", consumerGroup = "shop-pricing", replyTimeout = 30_000)
class Prices implements RocketMQReplyListener<String, Integer> {
    private static final Map<String, Integer> CENTS = Map.of("book", 1200, "pen", 150);

    @Override
    public Integer onMessage(String item) {
        return CENTS.getOrDefault(item, 0);
    }
}
