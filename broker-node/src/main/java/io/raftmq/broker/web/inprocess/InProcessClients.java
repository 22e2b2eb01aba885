package io.raftmq.broker.web.inprocess;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.LocalCaller;
import io.raftmq.broker.api.Recipient;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.Workers;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.net.Transport;
import io.raftmq.client.runtime.EmbeddedClients;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.threads.Periodic;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Opens {@link UserClient}s. They all share one set of threads, which start with the first call. Thread-safe. */
public final class InProcessClients implements AutoCloseable {
    /** Quotas by client id apply to this name. */
    public static final String CLIENT_ID = "http";

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration IDLE = Duration.ofSeconds(30);
    private static final int MAX_CLOSING = 1_024;
    private static final int KEPT_PRODUCERS = 1_024;

    /** Above every topic's limit, which therefore decides. */
    private static final int MAX_MESSAGE_BYTES = 32 << 20;

    /** Whom a request is made for. */
    record Identity(@Nullable Principal user, InetAddress address, boolean figuresOnly) {}

    private record ConsumerKey(Identity identity, SimpleConsumerOptions options) {}

    private final GatewayServices node;
    private final Workers workers;
    private final Endpoint self;

    /** Closing a producer blocks. */
    private final ThreadPoolExecutor closing = new ThreadPoolExecutor(
            0,
            1,
            IDLE.toSeconds(),
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("in-process-close", true),
            new ThreadPoolExecutor.DiscardPolicy());

    private final Pool<Identity, HttpProducer> producers = new Pool<>(KEPT_PRODUCERS, HttpProducer::close);
    private final Pool<ConsumerKey, HttpConsumer> consumers;
    private @Nullable EmbeddedClients started;
    private volatile boolean closed;

    /** The host and port are this node's, and appear in error messages. */
    public InProcessClients(GatewayServices node, String host, int port) {
        this.node = node;
        this.consumers = new Pool<>(node.config().http().maxConnections(), HttpConsumer::close);
        this.workers = new Workers(node.config());
        this.self = new Endpoint(host, port);
    }

    /**
     * A client for one request. It is cheap, and need not be closed.
     *
     * @param user null for an anonymous client
     * @param open whether the client is still connected
     * @param figuresOnly refuses everything that the observe grant does not allow
     */
    public UserClient open(@Nullable Principal user, InetAddress address, BooleanSupplier open, boolean figuresOnly) {
        return open(user, address, open, figuresOnly, null);
    }

    /** A client whose reads count in {@code memory}, which the caller closes. */
    public UserClient open(
            @Nullable Principal user,
            InetAddress address,
            BooleanSupplier open,
            boolean figuresOnly,
            @Nullable ReservedMemory memory) {
        return new UserClient(this, new Identity(user, address, figuresOnly), open, memory);
    }

    /** An HTTP connection's account with the node's response memory. */
    public Recipient recipient(Channel channel) {
        return node.server().recipient(channel, Recipient.JSON_COPIES);
    }

    public boolean hasUnavailablePartition(String name) {
        Topic topic = node.api().image().topic(name).orElse(null);
        return topic != null
                && IntStream.range(0, topic.partitions()).mapToObj(topic::group).anyMatch(node.api()::isUnavailable);
    }

    public boolean isStopping() {
        return node.server().serving().isLeaving();
    }

    private static ProducerOptions producerOptions(Identity identity) {
        return ProducerOptions.builder()
                .deliveryTimeout(TIMEOUT)
                .maxMessageBytes(MAX_MESSAGE_BYTES)
                .failWhenFull(true)
                .bornHost(identity.address().getHostAddress())
                .build();
    }

    private synchronized EmbeddedClients clients() {
        if (closed) {
            throw new CallFailedException(ErrorCode.NOT_READY, "the node is stopping");
        }
        if (started == null) {
            started = new EmbeddedClients();
            Periodic.start(
                    started.loop(),
                    () -> {
                        producers.closeIdle(IDLE.multipliedBy(10), Integer.MAX_VALUE);
                        closeIdleConsumers(IDLE);
                    },
                    IDLE.toSeconds(),
                    IDLE.toSeconds() / 3,
                    TimeUnit.SECONDS);
        }
        return started;
    }

    public void measure(LimitUsage usage) {
        usage.add(Limit.HTTP_CONSUMERS, consumers.size(), node.config().http().maxConnections());
    }

    /** Returns how many have left their groups. */
    int closeIdleConsumers(Duration idle) {
        return consumers.closeIdle(idle, Integer.MAX_VALUE, HttpConsumer::isBusy);
    }

    GatewayServices node() {
        return node;
    }

    EventLoop loop() {
        return clients().loop();
    }

    ApiTransport transport(Identity identity, BooleanSupplier open) {
        return transport(identity, loop(), open);
    }

    ApiTransport transport(Identity identity, EventLoop loop, BooleanSupplier open) {
        LocalCaller caller =
                new LocalCaller(loop, identity.address(), () -> !closed && open.getAsBoolean(), identity.user());
        caller.nameClient(CLIENT_ID);
        return new ApiTransport(node.api(), caller, self, identity.figuresOnly());
    }

    RaftMqClient client(Transport transport) {
        return clients()
                .open(
                        ClientOptions.builder(self.toString())
                                .clientId(CLIENT_ID)
                                .adminTimeout(TIMEOUT)
                                .build(),
                        transport);
    }

    CompletableFuture<SendReceipt> send(Identity identity, Message message, BooleanSupplier open) {
        requireMajority();
        checkClosing();
        return producers.use(
                identity,
                () -> new HttpProducer(
                        node.server(),
                        wanted -> client(transport(identity, wanted)).producer(producerOptions(identity)),
                        producer -> closing.execute(producer::close)),
                producer -> producer.send(message, open));
    }

    CompletableFuture<List<MessageView>> receive(
            Identity identity,
            BooleanSupplier open,
            SimpleConsumerOptions options,
            int max,
            int invisibleMs,
            Duration wait,
            @Nullable ReservedMemory memory) {
        requireMajority();
        return consumers.use(
                new ConsumerKey(identity, options),
                () -> new HttpConsumer(this, identity, workers, options),
                consumer -> consumer.receive(max, invisibleMs, wait, open, memory));
    }

    void leaseChanged(String group, int leaseMs, Receipt... receipts) {
        consumers.forEach(consumer -> consumer.leaseChanged(group, leaseMs, receipts));
    }

    private void requireMajority() {
        if (node.server().serving().isCutOff()) {
            throw new CallFailedException(
                    ErrorCode.NOT_READY, "this node does not reach a majority of the cluster; use another node");
        }
    }

    /** Bounds the queue of {@link #closing}. */
    private void checkClosing() {
        if (closing.getQueue().size() > MAX_CLOSING) {
            throw new CallFailedException(ErrorCode.BUSY, "too many HTTP producers are closing; retry later");
        }
    }

    /** Does not wait for consumers to leave their groups; their membership expires. */
    @Override
    public void close() {
        EmbeddedClients running;
        synchronized (this) {
            closed = true;
            running = started;
            started = null;
        }
        closing.shutdownNow();
        workers.close();
        if (running != null) {
            running.close();
        }
    }
}
