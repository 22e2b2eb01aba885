package io.raftmq.example.spring;

import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.stereotype.Component;

/** Collects what the listeners receive, so that the example can print and check it. */
@Component
class Journal {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Set<String> orderIds = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<OrderEvent> events = new LinkedBlockingQueue<>();

    String newOrderId() {
        String id = "order-" + UUID.randomUUID().toString().substring(0, 8);
        orderIds.add(id);
        return id;
    }

    /** Ignores the events that an interrupted earlier run left in the topics. */
    void add(OrderEvent event) {
        if (orderIds.contains(event.orderId())) {
            events.add(event);
        }
    }

    /** Waits for the next event, and fails if it is another than the expected one. */
    void expect(OrderEvent expected) throws InterruptedException {
        OrderEvent next = events.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (!expected.equals(next)) {
            throw new IllegalStateException("expected " + expected + " but received "
                    + (next == null ? "nothing in " + TIMEOUT.toSeconds() + " s" : next));
        }
        System.out.println("  " + next.orderId() + ": " + next.text());
    }
}
