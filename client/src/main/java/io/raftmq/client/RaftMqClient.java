package io.raftmq.client;

import java.util.ServiceLoader;
import java.util.Set;

/**
 * A connection to one cluster, which creates producers, consumers and the {@link Admin} interface. They share its
 * connections (one per broker), threads and routes, so one client per process and cluster is enough.
 *
 * <p>Thread-safe. Closing the client closes everything it created.
 */
public interface RaftMqClient extends AutoCloseable {

    /**
     * Creates a client with the default options. It connects on first use.
     *
     * @param bootstrap {@code host:port} addresses of any nodes, separated by commas or semicolons; list several, so
     *     that one may be down. The default port is 9711
     * @throws IllegalArgumentException if the addresses cannot be parsed
     */
    static RaftMqClient connect(String bootstrap) {
        return connect(ClientOptions.builder(bootstrap).build());
    }

    /**
     * Creates a client with the given options. It connects on first use.
     *
     * @throws IllegalArgumentException if a TLS file cannot be used; the message names the file
     */
    static RaftMqClient connect(ClientOptions options) {
        return ServiceLoader.load(ClientProvider.class, ClientProvider.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "the client jar is incomplete: META-INF/services lists no " + ClientProvider.class.getName()))
                .connect(options);
    }

    /**
     * Creates a producer with the default options. Keep and share it: each producer holds memory and a producer id
     * until it is closed.
     */
    default Producer producer() {
        return producer(ProducerOptions.defaults());
    }

    /**
     * Creates a producer with the given options.
     *
     * @throws IllegalStateException if they ask for {@link Compression#ZSTD} and its library is missing
     */
    Producer producer(ProducerOptions options);

    /**
     * Creates a consumer that calls a listener for each message, once {@link PushConsumer#start} is called.
     *
     * @param listener the listener, which is called concurrently by several threads
     */
    PushConsumer pushConsumer(PushConsumerOptions options, MessageListener listener);

    /**
     * Creates a consumer that calls a listener with batches of messages, once {@link PushConsumer#start} is called.
     *
     * @param listener the listener, which is called concurrently by several threads
     */
    PushConsumer pushBatchConsumer(PushConsumerOptions options, BatchMessageListener listener);

    /** Creates a consumer with which the application receives and acknowledges individual messages. */
    SimpleConsumer simpleConsumer(SimpleConsumerOptions options);

    /** Creates a consumer that reads explicitly assigned partitions by offset. */
    PullConsumer pullConsumer(PullConsumerOptions options);

    /** Creates a consumer that reads the partitions that the cluster assigns to it. */
    default StreamConsumer streamConsumer(StreamConsumerOptions options) {
        return streamConsumer(options, AssignmentListener.NONE);
    }

    /**
     * Creates a consumer that reads the partitions that the cluster assigns to it.
     *
     * @param listener receives changes of the assignment
     */
    StreamConsumer streamConsumer(StreamConsumerOptions options, AssignmentListener listener);

    /**
     * Creates a transaction producer, which immediately starts answering its group's transaction checks.
     *
     * @param checker determines the outcome of undecided transactions
     * @throws RaftMqException UNKNOWN_TOPIC, or a failure to reach the cluster
     */
    TransactionProducer transactionProducer(TransactionProducerOptions options, TransactionChecker checker);

    /** Returns the interface for claims, which make processing idempotent. */
    Claims claims();

    /** Creates a requester with the default options. */
    default Requester requester() {
        return requester(RequesterOptions.defaults());
    }

    /**
     * Creates a requester, and the reply topic if it does not exist.
     *
     * @throws RaftMqException if the cluster cannot be reached
     */
    Requester requester(RequesterOptions options);

    /** Creates a replier with the default producer options. */
    default Replier replier() {
        return replier(ProducerOptions.defaults());
    }

    /**
     * Creates a replier that sends with the given producer options and never creates topics. If the client has
     * credentials, it replies only to {@value RequesterOptions#DEFAULT_REPLY_TOPIC} and the topics in the
     * comma-separated system property {@code raftmq.reply.topics}. Without credentials, it also replies to any other
     * topic that a {@link Requester} chose.
     */
    Replier replier(ProducerOptions options);

    /** Creates a replier that replies only to the given topics. */
    default Replier replier(ProducerOptions options, Set<String> replyTopics) {
        throw new UnsupportedOperationException("this client cannot restrict a replier's topics");
    }

    /** Returns the administration interface. */
    Admin admin();

    /**
     * Closes everything that this client created. Consumers close first, so that running listeners can still send.
     * Requesters, repliers and transaction producers follow, then producers, and finally the connections and threads.
     * Further calls do nothing.
     */
    @Override
    void close();
}
