package io.raftmq.client.runtime;

import io.raftmq.client.Admin;
import io.raftmq.client.AssignmentListener;
import io.raftmq.client.BatchMessageListener;
import io.raftmq.client.Claims;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Compression;
import io.raftmq.client.FailureCode;
import io.raftmq.client.MessageListener;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.Replier;
import io.raftmq.client.Requester;
import io.raftmq.client.RequesterOptions;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StreamConsumer;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.client.TransactionChecker;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.claim.ClaimCalls;
import io.raftmq.client.claim.ClaimPipeline;
import io.raftmq.client.claim.LeaderClaims;
import io.raftmq.client.consumer.ConsumerParts;
import io.raftmq.client.consumer.FetchingPullConsumer;
import io.raftmq.client.consumer.GroupStreamConsumer;
import io.raftmq.client.consumer.Interceptors;
import io.raftmq.client.consumer.LeasePushConsumer;
import io.raftmq.client.consumer.LeaseSimpleConsumer;
import io.raftmq.client.consumer.Listening;
import io.raftmq.client.consumer.OffsetCalls;
import io.raftmq.client.consumer.StreamPushConsumer;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.ClientTls;
import io.raftmq.client.net.Connections;
import io.raftmq.client.net.Transport;
import io.raftmq.client.producer.BatchingProducer;
import io.raftmq.client.request.ReplyTopics;
import io.raftmq.client.request.TopicReplier;
import io.raftmq.client.request.TopicRequester;
import io.raftmq.client.routing.ClusterCalls;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.routing.RouteSearch;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.transaction.CheckedProducer;
import io.raftmq.client.wire.ZstdLibrary;
import io.raftmq.client.wire.proto.TransactionTerms;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link RaftMqClient}: owns what its producers and consumers share, and closes them before it. */
final class NettyClient implements RaftMqClient {
    private static final Logger LOG = LoggerFactory.getLogger(NettyClient.class);

    /** The order of closing: what runs in one stage may use everything of the later ones until it has ended. */
    private enum Stage {
        PUSH_CONSUMERS,
        POLLED_CONSUMERS,
        /** Requesters, repliers and transaction producers. */
        SERVICES,
        /** Also the readers of requesters. */
        PRODUCERS
    }

    private record Child(Stage stage, Runnable closer) {}

    private final ClientOptions options;
    private final ClientThreads threads;
    private final boolean ownsThreads;
    private final Connections connections;
    private final Routes routes;
    private final ClusterCalls cluster;
    private final LeaderCalls leaders;
    private final ConsumerParts parts;
    private final Admin admin;
    private final Claims claims;
    /** What was made and is not closed yet, with how to close it. */
    private final Map<Object, Child> children = new ConcurrentHashMap<>();

    /** The stage that is being closed, or was last; null while the client is open. */
    private @Nullable Stage closing;

    NettyClient(ClientOptions options) {
        // Unusable TLS files are refused before there are threads.
        this(options, ClientTls.of(options), new ClientThreads(options.clientId(), options.callbackThreads()), null);
    }

    /** A client inside a broker. The threads stay the caller's. */
    NettyClient(ClientOptions options, ClientThreads threads, Transport transport) {
        this(options, ClientTls.of(options), threads, transport);
    }

    private NettyClient(ClientOptions options, ClientTls tls, ClientThreads threads, @Nullable Transport transport) {
        this.options = options;
        this.threads = threads;
        ownsThreads = transport == null;
        connections = new Connections(options, tls, threads, transport);
        routes = new Routes(connections, options);
        connections.whenSilent(routes::silent);
        cluster = new ClusterCalls(routes, connections, threads);
        leaders = new LeaderCalls(routes, connections, threads, options.requestTimeout());
        parts = new ConsumerParts(options, routes, cluster, leaders, threads);
        admin = new ClusterAdmin(
                cluster,
                leaders,
                options.adminTimeout(),
                transport == null ? Long.MAX_VALUE : EmbeddedClients.MAX_LISTED_BYTES);
        claims = new LeaderClaims(new ClaimCalls(leaders, routes, options.adminTimeout()), threads);
    }

    @Override
    public Producer producer(ProducerOptions producerOptions) {
        return producer(producerOptions, null);
    }

    private Producer producer(ProducerOptions producerOptions, @Nullable TransactionTerms terms) {
        if (producerOptions.compression() == Compression.ZSTD && !ZstdLibrary.PRESENT) {
            throw new IllegalStateException(ZstdLibrary.MISSING);
        }
        return child(
                Stage.PRODUCERS,
                onClose -> new BatchingProducer(
                        producerOptions,
                        terms,
                        options.requestTimeout(),
                        routes,
                        connections,
                        cluster,
                        threads,
                        onClose),
                Producer::close);
    }

    @Override
    public TransactionProducer transactionProducer(
            TransactionProducerOptions producerOptions, TransactionChecker checker) {
        Objects.requireNonNull(checker, "checker must not be null");
        Producer halves = producer(producerOptions.sending(), CheckedProducer.terms(producerOptions));
        CheckedProducer producer = child(
                Stage.SERVICES,
                onClose -> new CheckedProducer(producerOptions, checker, halves, leaders, routes, threads, onClose),
                TransactionProducer::close);
        try {
            producer.watch();
        } catch (RuntimeException e) {
            producer.close();
            throw e;
        }
        return producer;
    }

    @Override
    public PushConsumer pushConsumer(PushConsumerOptions consumerOptions, MessageListener listener) {
        Objects.requireNonNull(listener, "listener must not be null");
        ClaimPipeline.checkSupported(listener, consumerOptions);
        Listening one = Listening.toEach(new Interceptors(consumerOptions.interceptors()).around(listener));
        return pushConsumer(consumerOptions, one);
    }

    @Override
    public PushConsumer pushBatchConsumer(PushConsumerOptions consumerOptions, BatchMessageListener listener) {
        Objects.requireNonNull(listener, "listener must not be null");
        Listening many = new Listening(
                new Interceptors(consumerOptions.interceptors()).around(listener),
                consumerOptions.batchSize(),
                consumerOptions.batchWait());
        return pushConsumer(consumerOptions, many);
    }

    private PushConsumer pushConsumer(PushConsumerOptions consumerOptions, Listening listening) {
        return child(
                Stage.PUSH_CONSUMERS,
                onClose -> consumerOptions.mode() == PushMode.SHARED
                        ? new LeasePushConsumer(consumerOptions, listening, parts, onClose)
                        : new StreamPushConsumer(consumerOptions, listening, parts, onClose),
                PushConsumer::close);
    }

    @Override
    public SimpleConsumer simpleConsumer(SimpleConsumerOptions consumerOptions) {
        return child(
                Stage.POLLED_CONSUMERS,
                onClose -> new LeaseSimpleConsumer(consumerOptions, parts, onClose),
                SimpleConsumer::close);
    }

    @Override
    public PullConsumer pullConsumer(PullConsumerOptions consumerOptions) {
        return pullConsumer(consumerOptions, Stage.POLLED_CONSUMERS);
    }

    private PullConsumer pullConsumer(PullConsumerOptions consumerOptions, Stage stage) {
        OffsetCalls offsets = new OffsetCalls(leaders, options.adminTimeout());
        return child(
                stage,
                onClose -> new FetchingPullConsumer(consumerOptions, parts, offsets, onClose),
                PullConsumer::close);
    }

    @Override
    public StreamConsumer streamConsumer(StreamConsumerOptions consumerOptions, AssignmentListener listener) {
        Objects.requireNonNull(listener, "listener must not be null");
        return child(
                Stage.POLLED_CONSUMERS,
                onClose -> new GroupStreamConsumer(consumerOptions, listener, parts, onClose),
                StreamConsumer::close);
    }

    @Override
    public Claims claims() {
        return claims;
    }

    @Override
    public Requester requester(RequesterOptions requesterOptions) {
        Producer sending = producer(requesterOptions.sending());
        PullConsumer replies = pullConsumer(PullConsumerOptions.defaults(), Stage.PRODUCERS);
        TopicRequester requester = child(
                Stage.SERVICES,
                onClose -> new TopicRequester(
                        requesterOptions, admin, new RouteSearch(routes, threads), sending, replies, threads, onClose),
                Requester::close);
        try {
            requester.begin();
        } catch (RuntimeException e) {
            requester.close();
            throw e;
        }
        return requester;
    }

    @Override
    public Replier replier(ProducerOptions producerOptions) {
        return replier(producerOptions, ReplyTopics.defaults(options.credentials() == null));
    }

    @Override
    public Replier replier(ProducerOptions producerOptions, Set<String> replyTopics) {
        return replier(producerOptions, ReplyTopics.only(replyTopics));
    }

    private Replier replier(ProducerOptions producerOptions, ReplyTopics topics) {
        Producer sending = producer(TopicReplier.sending(producerOptions));
        return child(Stage.SERVICES, onClose -> new TopicReplier(sending, topics, onClose), Replier::close);
    }

    @Override
    public Admin admin() {
        return admin;
    }

    /** Makes what ends with this client, and forgets it once it has ended by itself. */
    private synchronized <T> T child(Stage stage, Function<Runnable, T> maker, Consumer<T> closer) {
        if (closing != null && stage.compareTo(closing) <= 0) {
            throw new RaftMqException(FailureCode.CLOSED, false, false, "the client is closed");
        }
        Object key = new Object();
        T made = maker.apply(() -> children.remove(key));
        children.put(key, new Child(stage, () -> closer.accept(made)));
        return made;
    }

    @Override
    public void close() {
        synchronized (this) {
            if (closing != null) {
                return;
            }
            closing = Stage.PUSH_CONSUMERS;
        }
        if (threads.isListener()) {
            // Its consumer ends once it has returned, and needs the connections until then.
            Thread closer = new Thread(this::end, "raftmq-closing-" + options.clientId());
            closer.setDaemon(false);
            closer.start();
        } else {
            end();
        }
    }

    private void end() {
        for (Stage stage : Stage.values()) {
            synchronized (this) {
                closing = stage;
            }
            List.copyOf(children.values()).stream()
                    .filter(child -> child.stage() == stage)
                    .forEach(child -> end(child.closer()));
        }
        connections.close();
        if (ownsThreads) {
            threads.close();
        }
    }

    /** An application's code may throw while its consumer closes: the others are to be closed all the same. */
    private void end(Runnable child) {
        try {
            child.run();
        } catch (RuntimeException e) {
            LOG.warn("client {}: a component did not close cleanly", options.clientId(), e);
        }
    }
}
