package io.raftmq.example.boot;

import io.raftmq.client.ConsumeResult;
import io.raftmq.client.MessageView;
import io.raftmq.client.PushMode;
import io.raftmq.spring.RaftMqListener;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.stereotype.Component;

/** One listener of each kind. They record what they receive. */
@Component
public class Departments {
    final List<Order> billed = new CopyOnWriteArrayList<>();
    final List<Order> placed = new CopyOnWriteArrayList<>();
    final List<Integer> booked = new CopyOnWriteArrayList<>();
    final List<String> prices = new CopyOnWriteArrayList<>();

    @RaftMqListener(topics = "${shop.orders}", group = "billing", filter = "paid")
    ConsumeResult bill(Order order, MessageView message) {
        if (order.cents() > 10_000 && message.attempt() == 1) {
            return ConsumeResult.retryAfter(Duration.ofMillis(100));
        }
        billed.add(order);
        return ConsumeResult.SUCCESS;
    }

    @RaftMqListener(topics = "placed", group = "shipping")
    void ship(Order order) {
        placed.add(order);
    }

    @RaftMqListener(topics = "movements", group = "ledger")
    void book(int amount) {
        booked.add(amount);
    }

    @RaftMqListener(topics = "prices", group = "caches", mode = PushMode.BROADCAST, member = "${shop.instance}")
    void cache(String price) {
        System.out.println("cached " + price);
        prices.add(price);
    }
}
