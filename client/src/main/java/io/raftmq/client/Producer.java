package io.raftmq.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends messages. It is thread-safe, so share one instance.
 *
 * <p>Sends are idempotent by default: a retried message is stored once, even across failovers. The messages of one
 * partition are stored in the order of the calls that sent them.
 *
 * <p>A message goes to its explicit partition, else to the one that the {@link PartitionSelector} chooses, else to the
 * one given by the hash of its message group, partition key or dedupe key. Other messages rotate over the partitions in
 * whole batches, or by the clock with {@link ProducerOptions#partitionTimeSlice()}.
 *
 * <p>Batching is automatic and needs no linger time: a message is sent at once while its partition has few requests in
 * flight, and joins a batch otherwise. When the buffer is full, sends block or fail according to
 * {@link ProducerOptions}.
 *
 * <p>There is one exception to the order of sends. While an undecided transaction holds a message's dedupe key, only
 * that send waits, and later ones overtake it. If one of them is in its message group, it fails with BUSY instead.
 *
 * <p>Futures complete on the client's callback threads, in order per partition. Run long callbacks on your own
 * executor. A send may complete before {@link #sendAsync(Message)} returns; as with any {@link CompletableFuture}, a
 * callback then runs at once on the thread that adds it.
 */
public interface Producer extends AutoCloseable {

    /**
     * Sends a message and waits until it is stored.
     *
     * @throws RaftMqException if it was refused, or could not be stored within
     *     {@link ProducerOptions#deliveryTimeout()}
     */
    SendReceipt send(Message message);

    /**
     * Sends a message without waiting for the response. The call may block for buffer space; see
     * {@link ProducerOptions#maxBlock()}.
     *
     * @return a future that completes with the receipt or a {@link RaftMqException}. Cancelling it does not stop the
     *     send
     */
    CompletableFuture<SendReceipt> sendAsync(Message message);

    /**
     * Sends a message like {@link #sendAsync(Message)}, but does not report the outcome. Failures are logged, at most
     * once in 30 s.
     *
     * @throws RaftMqException if the buffer is full or the producer is closed
     */
    void sendOneWay(Message message);

    /**
     * Sends all messages and waits until they are stored. Those of one partition are stored in order and share batches.
     * The call is not atomic: after a failure, some may be stored.
     *
     * @return the receipts, in the order of the list
     * @throws RaftMqException the first failure
     */
    List<SendReceipt> sendBatch(List<Message> messages);

    /**
     * Sends all messages, to any topics and partitions, and waits until each is stored or has failed. The call is not
     * atomic, and consumers see each message as soon as it is stored. If the thread is interrupted, the call returns,
     * and messages still in flight have the result INTERRUPTED.
     *
     * @return one result per message, in the order of the list
     */
    List<SendResult> sendEach(List<Message> messages);

    /** Like {@link #sendBatch}, but returns a future instead of waiting for the responses. */
    CompletableFuture<List<SendReceipt>> sendAsync(List<Message> messages);

    /**
     * Waits until all earlier sends have succeeded or failed and their futures are complete. On a callback thread it
     * does not wait for the futures, because they may need that thread.
     */
    void flush();

    /**
     * Returns a topic's partition count from the cached route. If there is none, it asks the cluster, which may create
     * the topic.
     */
    int partitionCount(String topic);

    /** Waits like {@link #flush} for up to the delivery timeout, then fails the remaining sends with CLOSED. */
    @Override
    void close();
}
