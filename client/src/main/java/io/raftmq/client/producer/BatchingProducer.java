package io.raftmq.client.producer;

import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.SendResult;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Connections;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.net.RetryLog;
import io.raftmq.client.routing.ClusterCalls;
import io.raftmq.client.routing.RouteSearch;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.wire.FilterSlips;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.TimerKeys;
import io.raftmq.client.wire.proto.TransactionTerms;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Producer}: checks a message, makes room for it, and hands it to its topic's senders. */
public final class BatchingProducer implements Producer {
    private static final Logger LOG = LoggerFactory.getLogger(BatchingProducer.class);
    private static final Duration MAX_AHEAD = Duration.ofDays(366);

    private static final long PROMPT_MS = 1_000;

    private final ProducerOptions options;
    /** On which half messages wait; null: messages are visible at once. */
    private final @Nullable TransactionTerms terms;

    private final Duration requestTimeout;
    private final Routes routes;
    private final Connections connections;
    private final ClientThreads threads;
    private final Runnable onClose;
    private final ProducerIds ids;
    private final @Nullable String bornHost;
    private final SendBuffer buffer;
    private final Completions completions;
    private final SendWindow window;
    private final DeadlineWatch deadlines;
    private final SendInterceptors interceptors;
    private final RouteSearch routeSearch;
    private final RetryLog oneWayFailures = new RetryLog(LOG);
    private final ConcurrentHashMap<String, TopicSenders> topics = new ConcurrentHashMap<>();
    private volatile boolean closed;
    private volatile boolean warnedOfTag;

    /**
     * A producer.
     *
     * @param terms on which everything it sends waits for a decision, as half messages; null: it sends messages
     * @param onClose run once, when the producer is closed
     */
    public BatchingProducer(
            ProducerOptions options,
            @Nullable TransactionTerms terms,
            Duration requestTimeout,
            Routes routes,
            Connections connections,
            ClusterCalls cluster,
            ClientThreads threads,
            Runnable onClose) {
        this.options = options;
        this.terms = terms;
        this.requestTimeout = requestTimeout;
        this.routes = routes;
        this.connections = connections;
        this.threads = threads;
        this.onClose = onClose;
        this.ids = new ProducerIds(cluster, options);
        this.buffer = new SendBuffer(options.bufferBytes(), options.bufferMessages());
        this.completions = new Completions(threads, buffer);
        this.window = new SendWindow(threads::after, buffer::bytes);
        this.deadlines = new DeadlineWatch(threads, buffer, this::lookAfterWaiting);
        this.bornHost = options.bornHost().isEmpty() ? null : options.bornHost();
        this.interceptors = new SendInterceptors(options.interceptors());
        this.routeSearch = new RouteSearch(routes, threads);
    }

    @Override
    public SendReceipt send(Message message) {
        PendingSend send = new PendingSend(true);
        dispatch(message, send, false);
        return await(send);
    }

    @Override
    public CompletableFuture<SendReceipt> sendAsync(Message message) {
        return started(message, new PendingSend(false), options.failWhenFull());
    }

    /** Whatever keeps the message from being sent is its result, so that the rest of a list is not affected. */
    private PendingSend started(Message message, PendingSend send, boolean failWhenFull) {
        Objects.requireNonNull(message, "message must not be null");
        try {
            dispatch(message, send, failWhenFull);
        } catch (RaftMqException e) {
            send.completeExceptionally(e);
        } catch (RuntimeException e) { // from the partition selector
            send.completeExceptionally(new RaftMqException(
                    FailureCode.INVALID_ARGUMENT,
                    false,
                    false,
                    "the message to topic " + message.topic() + " was not sent: " + e,
                    e));
        }
        return send;
    }

    private static void requireNoNulls(List<Message> messages) {
        messages.forEach(message -> Objects.requireNonNull(message, "the list of messages must not contain null"));
    }

    @Override
    public void sendOneWay(Message message) {
        PendingSend send = new PendingSend(true);
        dispatch(message, send, true);
        String topic = message.topic();
        var unused = send.whenComplete((receipt, thrown) -> {
            if (thrown != null) {
                oneWayFailures.failed("a one-way send to topic " + topic + " failed", RequestException.of(thrown));
            }
        });
    }

    @Override
    public List<SendReceipt> sendBatch(List<Message> messages) {
        return ended(messages).stream().map(BatchingProducer::await).toList();
    }

    @Override
    public List<SendResult> sendEach(List<Message> messages) {
        return ended(messages).stream().map(BatchingProducer::result).toList();
    }

    private static SendResult result(PendingSend send) {
        try {
            return new SendResult(await(send), null);
        } catch (RaftMqException e) {
            return new SendResult(null, e);
        }
    }

    /** Sends all, and waits until each has ended or the thread is interrupted. */
    private List<PendingSend> ended(List<Message> messages) {
        requireNoNulls(messages);
        List<PendingSend> sends = new ArrayList<>(messages.size());
        for (Message message : messages) {
            sends.add(started(message, new PendingSend(true), false));
        }
        try {
            CompletableFuture.allOf(sends.toArray(CompletableFuture<?>[]::new)).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // so each send still in flight reports INTERRUPTED
        } catch (ExecutionException e) {
            // Each send reports its own failure.
        }
        return sends;
    }

    @Override
    public CompletableFuture<List<SendReceipt>> sendAsync(List<Message> messages) {
        requireNoNulls(messages);
        List<CompletableFuture<SendReceipt>> sends =
                messages.stream().map(this::sendAsync).toList();
        return CompletableFuture.allOf(sends.toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        nothing -> sends.stream().map(CompletableFuture::join).toList());
    }

    private void dispatch(Message given, PendingSend send, boolean failWhenFull) {
        if (interceptors.isEmpty()) {
            enqueue(given, send, failWhenFull);
            return;
        }
        Message message = interceptors.before(given);
        try {
            enqueue(message, send, failWhenFull);
        } catch (RaftMqException e) {
            interceptors.after(message, null, e);
            throw e;
        }
        // Not where the future is completed: that may be an event loop.
        var unused = send.whenComplete(
                (receipt, thrown) -> threads.callback(() -> interceptors.after(message, receipt, failure(thrown))));
    }

    private static @Nullable RaftMqException failure(@Nullable Throwable thrown) {
        return thrown == null || thrown instanceof RaftMqException
                ? (RaftMqException) thrown
                : RequestException.of(thrown).toPublic();
    }

    private void enqueue(Message message, PendingSend send, boolean failWhenFull) {
        if (closed) {
            throw new RaftMqException(FailureCode.CLOSED, false, false, "the producer is closed");
        }
        refuseTooFar(message);
        warnOfTag(message);
        MessageRecord encoded = TimerKeys.marked(encode(message));
        int size = RecordBatchBuilder.sizeOf(encoded);
        if (size > options.maxMessageBytes()) {
            throw tooLarge(size, "this producer's limit is " + options.maxMessageBytes());
        }
        TopicSenders topic = routed(message.topic());
        if (topic.lacks(message.partition())) { // it may have grown since its route was fetched
            var unused =
                    Blocking.await(routeSearch.fetch(message.topic(), options.autoCreateTopics(), options.maxBlock()));
        }
        if (message.timerKey() != null && routes.featureLevel() < TimerKeys.FEATURE_LEVEL) {
            requireTimerKeys(message.topic());
        }
        if (!topic.takes(size)) {
            throw tooLarge(size, "topic " + message.topic() + " allows " + topic.maxMessageBytes());
        }
        if (failWhenFull) {
            if (!buffer.tryReserve(size)) {
                throw buffer.full();
            }
        } else {
            buffer.reserve(size, options.maxBlock());
        }
        boolean taken = false;
        try {
            topic.append(message, encoded, size, send);
            taken = true;
            deadlines.begin();
        } finally {
            if (!taken) {
                buffer.release(size, 1);
            }
        }
    }

    /** An older leader would store the message and keep the timer that it is meant to replace. */
    private void requireTimerKeys(String topic) {
        var unused = Blocking.await(routeSearch.fetch(topic, options.autoCreateTopics(), options.maxBlock()));
        if (routes.featureLevel() < TimerKeys.FEATURE_LEVEL) {
            throw new RaftMqException(FailureCode.FEATURE_LEVEL, false, false, TimerKeys.NEEDS_LEVEL);
        }
    }

    private void warnOfTag(Message message) {
        String tag = message.tag();
        if (tag != null && !warnedOfTag && FilterSlips.isHardToMatch(tag)) {
            warnedOfTag = true;
            LOG.warn("topic {}: tag [{}] {}", message.topic(), Printable.line(tag), FilterSlips.HARD_TO_MATCH);
        }
    }

    private static RaftMqException tooLarge(int size, String limit) {
        return new RaftMqException(
                FailureCode.MESSAGE_TOO_LARGE, false, false, "the message is " + size + " bytes; " + limit);
    }

    private static void refuseTooFar(Message message) {
        Instant deliverAt = message.deliverAt();
        if (deliverAt != null && deliverAt.isAfter(Instant.now().plus(MAX_AHEAD))) {
            throw new RaftMqException(
                    FailureCode.DELIVERY_TIME_TOO_FAR,
                    false,
                    false,
                    "the message for topic " + message.topic() + " is due at " + deliverAt
                            + ", more than a year ahead");
        }
    }

    /** In milliseconds, rounded up: never early. A time before what milliseconds can tell is as past as any. */
    private static long millis(@Nullable Instant deliverAt) {
        if (deliverAt == null) {
            return MessageRecord.UNSET;
        }
        return deliverAt.isBefore(Instant.EPOCH)
                ? 0
                : deliverAt.plusNanos(999_999).toEpochMilli();
    }

    /** A message that is sent promptly keeps its whole delay, so that equal delays end in the order of their sends. */
    private static long delayMs(Message message) {
        Duration delay = message.delay();
        if (delay == null) {
            return 0;
        }
        if (delay.isNegative() || delay.isZero()) {
            return 1; // with 0, the leader would wait for the time that this clock shows
        }
        long wholeMs = delay.plusNanos(999_999).toMillis();
        long leftMs = millis(message.deliverAt()) - System.currentTimeMillis();
        return wholeMs - leftMs < PROMPT_MS ? wholeMs : Math.max(1, leftMs);
    }

    private MessageRecord encode(Message message) {
        Duration timeToLive = message.timeToLive();
        return new MessageRecord(
                terms == null ? 0 : MessageRecord.HALF,
                System.currentTimeMillis(),
                message.body(),
                message.tag(),
                message.keys(),
                message.messageGroup(),
                message.uniqueId(),
                message.properties(),
                message.flag(),
                bornHost,
                millis(message.deliverAt()),
                message.delayLevel(),
                message.priority(),
                null,
                0,
                timeToLive == null ? MessageRecord.UNSET : timeToLive.toMillis(),
                delayMs(message));
    }

    TopicSenders routed(String topic) {
        TopicSenders senders = topics.get(topic);
        if (senders == null) {
            routeSearch.await(topic, options.autoCreateTopics(), options.maxBlock());
            senders = topics.computeIfAbsent(topic, this::sendersOf);
        }
        return senders;
    }

    private TopicSenders sendersOf(String topic) {
        return new TopicSenders(
                topic,
                routes,
                options,
                (partition, relocation) -> new PartitionSender(
                        new PartitionLink(routes, connections, terms, topic, partition, options.autoCreateTopics()),
                        options,
                        requestTimeout,
                        ids,
                        completions,
                        window,
                        threads,
                        relocation));
    }

    private void lookAfterWaiting() {
        topics.values().forEach(topic -> topic.all().forEach(PartitionSender::lookAfterWaiting));
    }

    private static SendReceipt await(PendingSend send) {
        try {
            return send.get();
        } catch (ExecutionException e) {
            // A new exception, so that its stack shows who sent.
            RequestException failure = RequestException.of(e);
            if (e.getCause() instanceof RaftMqException told) {
                throw new RaftMqException(
                        told.code(), told.retryable(), told.outcomeUnknown(), withoutCode(told), told);
            }
            throw failure.toPublic();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RaftMqException(
                    FailureCode.INTERRUPTED, true, true, "interrupted while the message was in flight", e);
        }
    }

    private static String withoutCode(RaftMqException told) {
        String message = String.valueOf(told.getMessage());
        String prefix = told.code() + ": ";
        return message.startsWith(prefix) ? message.substring(prefix.length()) : message;
    }

    @Override
    public int partitionCount(String topic) {
        return routed(topic).partitions();
    }

    @Override
    public void flush() {
        try {
            drained().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RaftMqException(FailureCode.INTERRUPTED, true, true, "interrupted while flushing", e);
        } catch (ExecutionException e) {
            throw RequestException.of(e).toPublic();
        }
    }

    private CompletableFuture<?> drained() {
        CompletableFuture<Void> sent = CompletableFuture.allOf(topics.values().stream()
                .flatMap(topic -> topic.all().stream())
                .map(PartitionSender::drained)
                .toArray(CompletableFuture<?>[]::new));
        // A callback thread would wait for itself.
        return threads.isCallback() ? sent : sent.thenCompose(nothing -> completions.told());
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            drained().get(options.deliveryTimeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // What is left is failed below, each send with its own exception.
        }
        buffer.close();
        topics.values().forEach(topic -> topic.all().forEach(PartitionSender::close));
        onClose.run();
    }
}
