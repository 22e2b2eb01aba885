package io.raftmq.client.consumer;

import io.raftmq.client.ConsumeResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Lease;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.routing.TopicRoute;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.ChangeInvisibleResponse;
import io.raftmq.client.wire.proto.LeaseTerms;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link SimpleConsumer}. Each receive is a {@link Sweep} that begins one partition further than the last. */
public final class LeaseSimpleConsumer implements SimpleConsumer {
    private static final int MAX_MESSAGES = 1_000;
    private static final Duration LOOK_FOR_TOPICS = Duration.ofSeconds(5);
    private static final Duration LOOK_FOR_PARTITIONS = Duration.ofSeconds(1);
    private static final Duration HAND_BACK_WAIT = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(LeaseSimpleConsumer.class);

    private final Routes routes;
    private final ClientThreads threads;
    private final Membership membership;
    private final LeaseCalls calls;
    private final Watches watches;
    private final ConsumedTopics topics;
    private final Interceptors interceptors;
    private final Runnable onClose;
    private final LeaseTerms terms;
    /** The receives that have not ended. */
    private final Set<Sweep> sweeps = ConcurrentHashMap.newKeySet();
    /** Abandoned receives whose messages are still to be handed back. */
    private final Set<CompletableFuture<?>> handingBack = ConcurrentHashMap.newKeySet();

    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicLong nextLookNanos = new AtomicLong(System.nanoTime());
    private @Nullable CompletableFuture<Void> joined;
    private volatile boolean closed;

    /** @param onClose run once, when the consumer is closed */
    public LeaseSimpleConsumer(SimpleConsumerOptions options, ConsumerParts parts, Runnable onClose) {
        this.routes = parts.routes();
        this.threads = parts.threads();
        this.membership = parts.membership(options.group(), options.revision(), options.subscriptions(), false);
        this.calls = parts.leaseCalls(membership, parts.startPositions(options.startFrom()), Ordering.ONE_BY_ONE);
        this.watches = parts.watches(calls);
        this.topics = parts.consumedTopics(options.subscriptions().keySet());
        this.interceptors = new Interceptors(options.interceptors());
        this.onClose = onClose;
        this.terms = options.retryDelayAfterTimeout() ? LeaseTerms.TERMS_DEFAULT : LeaseTerms.TERMS_NO_RETRY_DELAY;
    }

    @Override
    public List<MessageView> receive(int max, Duration invisible, Duration wait) {
        Sweep sweep = sweep(max, invisible, wait);
        if (Thread.currentThread().isInterrupted()) {
            throw new RaftMqException(FailureCode.INTERRUPTED, true, false, "interrupted before receiving");
        }
        List<MessageView> messages;
        try {
            messages = Blocking.await(begin(sweep));
        } catch (RaftMqException e) {
            abandon(sweep);
            throw e;
        }
        return interceptors.before(messages);
    }

    @Override
    public CompletableFuture<List<MessageView>> receiveAsync(int max, Duration invisible, Duration wait) {
        Sweep sweep = sweep(max, invisible, wait);
        CompletableFuture<List<MessageView>> result = published(begin(sweep), interceptors::before);
        var unused = result.whenComplete((messages, failure) -> {
            if (failure != null) { // also when the caller has cancelled it, or given it a timeout
                abandon(sweep);
            }
        });
        return result;
    }

    private CompletableFuture<List<MessageView>> begin(Sweep sweep) {
        sweeps.add(sweep);
        return sweep.begin(registered().thenCompose(nothing -> found()))
                .whenComplete((messages, failure) -> sweeps.remove(sweep));
    }

    private void abandon(Sweep sweep) {
        CompletableFuture<?> handedBack = sweep.abandon();
        handingBack.add(handedBack);
        var unused = handedBack.whenComplete((done, failure) -> handingBack.remove(handedBack));
    }

    private Sweep sweep(int max, Duration invisible, Duration wait) {
        if (max < 1 || max > MAX_MESSAGES) {
            throw new IllegalArgumentException("max must be 1 to " + MAX_MESSAGES + ", not " + max);
        }
        checkInvisible(invisible);
        return new Sweep(this::partitions, turn.getAndIncrement(), max, invisible, wait, terms, calls, watches);
    }

    private static void checkInvisible(Duration invisible) {
        if (invisible.compareTo(Duration.ofSeconds(1)) < 0 || invisible.compareTo(Duration.ofHours(12)) > 0) {
            throw new IllegalArgumentException("invisible must be 1 s to 12 h, not " + invisible);
        }
    }

    private synchronized CompletableFuture<Void> registered() {
        if (closed) {
            return CompletableFuture.failedFuture(closedException());
        }
        RequestException ended = membership.ended();
        if (ended != null && joined != null && !joined.isCompletedExceptionally()) {
            return CompletableFuture.failedFuture(ended);
        }
        if (joined == null || joined.isCompletedExceptionally()) {
            joined = topics.require(membership.group())
                    .thenCompose(nothing -> membership.join())
                    .thenCompose(nothing -> calls.fixStart(topics.plain(), () -> !closed))
                    .thenRun(() -> threads.after(LOOK_FOR_PARTITIONS, this::watchTopics));
        }
        return joined;
    }

    private void watchTopics() {
        if (!closed) {
            threads.after(LOOK_FOR_PARTITIONS, this::watchTopics);
            topics.watch();
        }
    }

    private RaftMqException closedException() {
        return new RaftMqException(FailureCode.CLOSED, false, false, "the consumer is closed");
    }

    private CompletableFuture<?> found() {
        boolean some = topics.names().stream()
                .anyMatch(topic -> routes.cached(ConsumedTopic.of(topic).topic()) != null);
        return some ? CompletableFuture.completedFuture(null) : topics.require(membership.group());
    }

    private boolean isTimeToLook() {
        long now = System.nanoTime();
        long next = nextLookNanos.get();
        return now - next >= 0 && nextLookNanos.compareAndSet(next, now + LOOK_FOR_TOPICS.toNanos());
    }

    private List<TopicPartition> partitions() {
        List<TopicPartition> all = new ArrayList<>();

        for (String topic : topics.names()) {
            TopicRoute route = routes.cached(ConsumedTopic.of(topic).topic());
            for (int i = 0; route != null && i < route.partitions().size(); i++) {
                all.add(new TopicPartition(topic, i));
            }
        }
        if (topics.mayGrow() && isTimeToLook()) { // a group whose dead letters are consumed may have subscribed to more
            Completion.then(
                    topics.find(),
                    missing -> {},
                    failure -> LOG.warn(
                            "group {}: its topics could not be looked up: {}", membership.group(), failure.summary()));
        }
        return all;
    }

    @Override
    public void ack(MessageView message) {
        ack(List.of(message));
    }

    @Override
    public CompletableFuture<Void> ackAsync(MessageView message) {
        return published(acked(List.of(message)));
    }

    @Override
    public void ack(List<MessageView> messages) {
        Blocking.await(acked(messages));
    }

    private CompletableFuture<Void> acked(List<MessageView> messages) {
        Map<Origin, List<LeasedOffset>> byOrigin = messages.stream()
                .collect(Collectors.groupingBy(Origin::of, Collectors.mapping(this::held, Collectors.toList())));
        messages.forEach(message -> interceptors.after(message, ConsumeResult.SUCCESS, null));
        List<CompletableFuture<Void>> requests = new ArrayList<>();
        byOrigin.forEach((origin, held) -> {
            List<AckRun> runs = LeasedOffset.runs(held);
            requests.add(calls.of(origin.topicUid())
                    .ack(origin.partition(), runs)
                    .thenAccept(results -> check(origin.partition(), results, runs.size())));
        });
        return CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new));
    }

    /** Where a message came from. The topic's name may be another one's by now. */
    private record Origin(long topicUid, TopicPartition partition) {
        static Origin of(MessageView message) {
            return new Origin(message.id().topicUid(), message.topicPartition());
        }
    }

    private LeaseCalls callsOf(MessageView message) {
        return calls.of(message.id().topicUid());
    }

    private LeasedOffset held(MessageView message) {
        Lease lease = lease(message);
        return LeasedOffset.of(message, lease.id());
    }

    private static Lease lease(MessageView message) {
        Lease lease = message.lease();
        if (lease == null) {
            throw new IllegalArgumentException(message + " was not received under a lease");
        }
        return lease;
    }

    private static void check(TopicPartition partition, List<Integer> results, int runs) {
        for (int result : results) {
            if (result != 0) {
                throw RequestException.result(
                        result, partition + ": this consumer does not hold the lease; it may have expired");
            }
        }
        if (results.size() != runs) {
            throw RequestException.connection(partition + ": the response does not match the request", true, null);
        }
    }

    /**
     * Completes on the callback threads, with the public exception. Blocking methods wait for the internal future instead: they
     * may be called on such a thread.
     */
    private <T> CompletableFuture<T> published(CompletableFuture<T> internal) {
        return published(internal, value -> value);
    }

    /** @param last done to what succeeded, where an application's code may run */
    private <T> CompletableFuture<T> published(CompletableFuture<T> internal, UnaryOperator<T> last) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Completion.then(
                internal,
                value -> threads.callback(() -> result.complete(last.apply(value))),
                failure -> threads.callback(() -> result.completeExceptionally(failure.toPublic())));
        return result;
    }

    @Override
    public MessageView changeInvisible(MessageView message, Duration invisible) {
        return Blocking.await(changed(message, invisible));
    }

    @Override
    public CompletableFuture<MessageView> changeInvisibleAsync(MessageView message, Duration invisible) {
        return published(changed(message, invisible));
    }

    private CompletableFuture<MessageView> changed(MessageView message, Duration invisible) {
        checkInvisible(invisible);
        return change(message, invisible).thenApply(answer -> {
            long id = answer.getLeaseIdsCount() > 0
                    ? answer.getLeaseIds(0)
                    : held(message).leaseId();
            // The answer does not carry the new deadline; by this machine's clock it is about this.
            long deadLetter = lease(message).deadLetter();
            return message.withLease(new Lease(id, Instant.now().plus(invisible), deadLetter));
        });
    }

    @Override
    public void retry(MessageView message, Duration delay) {
        fail(message, ConsumeResult.retryAfter(delay), "");
    }

    @Override
    public void retry(MessageView message) {
        fail(message, ConsumeResult.RETRY, "");
    }

    @Override
    public void reject(MessageView message, String note) {
        fail(message, ConsumeResult.DEAD_LETTER, note);
    }

    private void fail(MessageView message, ConsumeResult said, String note) {
        List<AckRun> runs = LeasedOffset.runs(List.of(held(message)));
        interceptors.after(message, said, null);
        Failure failure = Failure.of(said).withNote(note);
        Blocking.await(checked(message, runs, callsOf(message).fail(message.topicPartition(), runs, failure)));
    }

    private CompletableFuture<ChangeInvisibleResponse> change(MessageView message, Duration invisible) {
        List<AckRun> runs = LeasedOffset.runs(List.of(held(message)));
        return checked(message, runs, callsOf(message).change(message.topicPartition(), runs, invisible));
    }

    private static CompletableFuture<ChangeInvisibleResponse> checked(
            MessageView message, List<AckRun> runs, CompletableFuture<ChangeInvisibleResponse> asked) {
        return asked.thenApply(answer -> {
            check(message.topicPartition(), answer.getResultsList(), runs.size());
            return answer;
        });
    }

    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        List<CompletableFuture<?>> ending = new ArrayList<>(handingBack);
        sweeps.forEach(sweep -> ending.add(sweep.stop()));
        watches.close();
        CompletableFuture.allOf(ending.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, HAND_BACK_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        membership.leave().join();
        onClose.run();
    }
}
