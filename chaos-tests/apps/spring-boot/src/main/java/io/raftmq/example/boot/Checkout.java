package io.raftmq.example.boot;

import io.raftmq.client.TransactionDecision;
import io.raftmq.spring.RaftMqTemplate;
import io.raftmq.spring.RaftMqTransactionChecker;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.stereotype.Component;

/** Announces an order only if it was saved. */
@Component
public class Checkout {
    private final RaftMqTemplate template;

    /** Stands for the database. */
    private final Set<String> saved = ConcurrentHashMap.newKeySet();

    Checkout(RaftMqTemplate template) {
        this.template = template;
    }

    public void place(Order order, Runnable afterSaving) {
        template.sendInTransaction("checkout", template.message("placed", order).build(), transaction -> {
            if (order.cents() <= 0) {
                return TransactionDecision.ROLLBACK;
            }
            saved.add(order.id());
            afterSaving.run();
            return TransactionDecision.COMMIT;
        });
    }

    @RaftMqTransactionChecker(group = "checkout", topics = "placed")
    TransactionDecision check(Order order) {
        return saved.contains(order.id()) ? TransactionDecision.COMMIT : TransactionDecision.UNKNOWN;
    }
}
