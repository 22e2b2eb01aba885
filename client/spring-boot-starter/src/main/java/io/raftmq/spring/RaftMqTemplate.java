package io.raftmq.spring;

import io.raftmq.client.LocalTransaction;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionResult;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends payloads, which the {@link PayloadConverter} turns into bodies. Thread-safe. Sends fail with
 * {@link RaftMqException}, as those of {@link Producer} do.
 */
public class RaftMqTemplate {
    private final Producer producer;
    private final PayloadConverter converter;
    private final Function<String, TransactionProducer> transactions;

    /** Creates a template that finds the transaction producer of a group by the given function. */
    public RaftMqTemplate(
            Producer producer, PayloadConverter converter, Function<String, TransactionProducer> transactions) {
        this.producer = producer;
        this.converter = converter;
        this.transactions = transactions;
    }

    /** Returns a builder with the converted payload, for adding a tag, keys, properties or a delay. */
    public Message.Builder message(String topic, Object payload) {
        if (payload instanceof Message || payload instanceof Message.Builder) {
            throw new IllegalArgumentException(
                    "the payload for topic " + topic + " is already a message: pass it to send(Message)");
        }
        return Message.builder(topic).body(converter.toBody(payload));
    }

    /** Sends a payload and waits until it is stored. */
    public SendReceipt send(String topic, Object payload) {
        return send(message(topic, payload).build());
    }

    /** Sends a message and waits until it is stored. */
    public SendReceipt send(Message message) {
        return producer.send(message);
    }

    /** Sends a payload that consumers get only after the earlier messages of its message group (FIFO). */
    public SendReceipt sendInOrder(String topic, String messageGroup, Object payload) {
        Objects.requireNonNull(messageGroup, "messageGroup must not be null");
        return send(message(topic, payload).messageGroup(messageGroup).build());
    }

    /** Sends a payload without waiting. The future completes on a thread that must not be blocked. */
    public CompletableFuture<SendReceipt> sendAsync(String topic, Object payload) {
        return sendAsync(message(topic, payload).build());
    }

    /** Sends a message without waiting. The future completes on a thread that must not be blocked. */
    public CompletableFuture<SendReceipt> sendAsync(Message message) {
        return producer.sendAsync(message);
    }

    /**
     * Stores a message, runs the local transaction on this thread, and makes the message visible only if that returns
     * COMMIT. A database transaction must therefore have committed when {@code local} returns.
     *
     * @param group the group of a {@link RaftMqTransactionChecker}
     * @throws E if the local transaction throws; the checker then decides
     */
    public <E extends Exception> TransactionResult sendInTransaction(
            String group, Message message, LocalTransaction<E> local) throws E {
        return transactions.apply(group).send(message, local);
    }
}
