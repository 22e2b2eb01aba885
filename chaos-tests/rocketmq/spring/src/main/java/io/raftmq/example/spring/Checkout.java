package io.raftmq.example.spring;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.producer.TransactionSendResult;
import org.apache.rocketmq.spring.core.RocketMQLocalRequestCallback;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.stereotype.Component;

/** The producer side: follows one purchase from the price request to the review request. */
@Component
class Checkout {
    private static final List<String> STATUSES = List.of("paid", "packed", "shipped", "delivered");

    private final RocketMQTemplate template;
    private final Journal journal;

    Checkout(RocketMQTemplate template, Journal journal) {
        this.template = template;
        this.journal = journal;
    }

    void run() throws InterruptedException {
        System.out.println("Request and reply");
        int cents = price("book");
        System.out.println("  a book costs " + cents + " cents");

        System.out.println("Transactions: billing sees only the order that commits");
        place(new Order(journal.newOrderId(), 9, 9 * cents));
        Order order = new Order(journal.newOrderId(), 2, 2 * cents);
        place(order);
        journal.expect(new OrderEvent(order.id(), "billed " + order.totalCents() + " cents"));

        System.out.println("Ordered messages");
        for (String status : STATUSES) {
            template.syncSendOrderly("shop-statuses", new OrderEvent(order.id(), status), order.id());
        }
        for (String status : STATUSES) {
            journal.expect(new OrderEvent(order.id(), status));
        }

        System.out.println("A message delayed by 2 seconds");
        OrderEvent review = new OrderEvent(order.id(), "review requested");
        template.syncSendDelayTimeSeconds("shop-orders:reminder", review, 2);
        journal.expect(review);
    }

    /**
     * Uses the form with a callback and a hash key. In rocketmq-client 5.3.2, which the starter brings, the other forms stop
     * waiting for the reply as soon as the request is stored, whatever the broker.
     */
    private int price(String item) {
        CompletableFuture<Integer> reply = new CompletableFuture<>();
        RocketMQLocalRequestCallback<Integer> callback = new RocketMQLocalRequestCallback<Integer>() {
            @Override
            public void onSuccess(Integer cents) {
                reply.complete(cents);
            }

            @Override
            public void onException(Throwable failure) {
                reply.completeExceptionally(failure);
            }
        };
        template.sendAndReceive("shop-prices", item, callback, item, Journal.TIMEOUT.toMillis());
        return reply.join();
    }

    private void place(Order order) {
        TransactionSendResult result = template.sendMessageInTransaction(
                "shop-orders:placed",
                MessageBuilder.withPayload(order)
                        .setHeader(Stock.ORDER_ID, order.id())
                        .build(),
                order);
        System.out.println("  " + order.id() + ": " + order.books() + " books, " + result.getLocalTransactionState());
    }
}
