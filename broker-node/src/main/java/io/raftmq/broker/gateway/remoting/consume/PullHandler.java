package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ReadFence;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** PULL_MESSAGE and LITE_PULL_MESSAGE: reads a queue from an offset, as a long poll if the client allows it. */
final class PullHandler implements CommandHandler {
    static final int PULL_MESSAGE = 11;
    static final int LITE_PULL_MESSAGE = 361;

    private static final int MAY_WAIT = 2;
    private static final int HAS_SUBSCRIPTION = 4;
    private static final int LITE_PULL = 16;
    private static final int MAX_WAIT_MS = 25_000;
    private static final int FETCH_BYTES = 256 << 10;
    private static final int DECODE_ON_LOOP_BYTES = 512 << 10;
    private static final int LOOK_FOR_TOPIC_MS = 500;
    private static final int HELD_BACK_MS = 1_000;

    /** A 4.x client drops a queue 10 s after its offset moved, and takes it up again only in a rebalance. */
    private static final int QUEUE_DROPPED_MS = 11_000;
    /** With the longest wait this stays below the 30 s after which clients give up. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final GatewayContext context;
    private final Subscriptions subscriptions;
    private final QueueCalls queues;
    private final Rebalances rebalances;
    private final ReadAhead readAhead;

    PullHandler(
            GatewayContext context,
            Subscriptions subscriptions,
            QueueCalls queues,
            Rebalances rebalances,
            ReadAhead readAhead) {
        this.subscriptions = subscriptions;
        this.queues = queues;
        this.rebalances = rebalances;
        this.readAhead = readAhead;
        this.context = context;
        context.every(Duration.ofSeconds(5), context.node().loops().next(), readAhead::evict);
    }

    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        Command request = exchange.request();
        String name = request.text("topic");
        GroupAccess.require(exchange, request.text("consumerGroup"));
        exchange.requireReceive(TopicNames.toNative(name));
        long waitMs = (request.integer("sysFlag") & MAY_WAIT) == 0 ? 0 : request.number("suspendTimeoutMillis");
        int boundedWaitMs = (int) Math.max(0, Math.min(MAX_WAIT_MS, waitMs));
        return TopicNames.isImplicit(name)
                ? pullOnceCreated(exchange, name, boundedWaitMs)
                : context.topics().require(exchange, name).thenCompose(topic -> pull(exchange, topic, boundedWaitMs));
    }

    private CompletableFuture<Command> pullOnceCreated(Exchange exchange, String name, int waitMs) {
        Topic topic = exchange.image().topic(name).orElse(null);
        if (topic != null) {
            return pull(exchange, topic, waitMs);
        }
        if (waitMs == 0 || !exchange.connection().isOpen()) {
            long offset = exchange.request().number("queueOffset");
            return CompletableFuture.completedFuture(
                    response(exchange, ResponseCode.PULL_NOT_FOUND, new Fetched(List.of(), offset, 0, 0), 0));
        }
        int pause = Math.min(waitMs, LOOK_FOR_TOPIC_MS);
        return exchange.after(pause).thenCompose(due -> pullOnceCreated(exchange, name, waitMs - pause));
    }

    private CompletableFuture<Command> pull(Exchange exchange, Topic topic, int waitMs) {
        Command request = exchange.request();
        ReadAhead.Key key = new ReadAhead.Key(
                exchange.connection(),
                request.text("consumerGroup"),
                topic.uid(),
                request.integer("queueId"),
                filter(exchange),
                request.number("queueOffset"));
        ReadAhead.Entry ahead = readAhead.take(key);
        if (ahead != null) {
            return CompletableFuture.completedFuture(deliver(exchange, key, ahead.rest(), ahead.fetchedNanos()));
        }
        if (key.offset() < 0) {
            return offsetMoved(exchange, key);
        }
        FetchRequest fetch = FetchRequest.newBuilder()
                .setTopicUid(topic.uid())
                .setPartition(key.partition())
                .setOffset(key.offset())
                .setMaxBytes(FETCH_BYTES)
                .setMaxWaitMs(waitMs)
                .setFilter(key.filter().nativeFilter())
                .setFence(fence(exchange, key.group()))
                .build();
        return exchange.call(Request.of(ApiKey.FETCH, fetch, FetchResponse.parser())
                        .withTimeout(TIMEOUT)
                        .retryingFor(TIMEOUT)
                        .asRepeatable())
                .thenCompose(response -> fetched(exchange, response, topic, key, waitMs))
                .exceptionallyCompose(thrown -> recover(exchange, key, thrown));
    }

    private PullFilter filter(Exchange exchange) {
        Command request = exchange.request();
        Selector sent = (request.integer("sysFlag") & HAS_SUBSCRIPTION) == 0
                ? null
                : Selector.of(request.text("expressionType", Selector.TAG), request.text("subscription", "*"));
        return subscriptions.filter(request.text("consumerGroup"), request.text("topic"), member(exchange), sent);
    }

    private ClientDirectory.@Nullable Member member(Exchange exchange) {
        return context.clients()
                .member(
                        exchange.request().text("consumerGroup"),
                        exchange.connection().clientId());
    }

    private boolean isBroadcast(Exchange exchange, String group) {
        ClientDirectory.Member member = member(exchange);
        return member != null
                ? member.consumer().getBroadcast()
                : exchange.image()
                        .group(group)
                        .filter(known -> known.mode() == GroupMode.BROADCAST)
                        .isPresent();
    }

    /** Clients clear the commit flag when they pull from another broker id than 0, so only the offset counts. */
    private ReadFence fence(Exchange exchange, String group) {
        return ReadFence.newBuilder()
                .setGroup(group)
                .setClassic(ClassicPull.newBuilder()
                        .setClientId(exchange.connection().clientId())
                        .setCommitOffset(exchange.request().number("commitOffset", 0))
                        .setBroadcast(isBroadcast(exchange, group)))
                .build();
    }

    private CompletableFuture<Command> fetched(
            Exchange exchange, Response<FetchResponse> response, Topic topic, ReadAhead.Key key, int waitMs) {
        FetchResponse header = response.header();
        if (!filter(exchange).equals(key.filter())) {
            // The subscriptions changed while the pull was parked, so it may have passed over messages that are wanted
            // now.
            Fetched nothing = new Fetched(List.of(), key.offset(), header.getLogStartOffset(), header.getEndOffset());
            return CompletableFuture.completedFuture(deliver(exchange, key, nothing, 0));
        }
        return encode(exchange, response, topic, key).thenCompose(fetched -> {
            Command delivered = deliver(exchange, key, fetched, System.nanoTime());
            boolean heldBack = fetched.nextOffset() == key.offset() && key.offset() < fetched.maxOffset();
            return heldBack
                    ? exchange.after(Math.min(waitMs, HELD_BACK_MS)).thenApply(due -> delivered)
                    : CompletableFuture.completedFuture(delivered);
        });
    }

    private CompletableFuture<Fetched> encode(
            Exchange exchange, Response<FetchResponse> response, Topic topic, ReadAhead.Key key) {
        if (exchange.connection().isBehind()) {
            throw new RefusedException(ResponseCode.FLOW_CONTROL, "the client is not reading its responses");
        }
        Runnable lost = () -> subscriptions.lost(key.group(), TopicNames.toClient(topic.name()));
        Supplier<Fetched> encode = () -> Fetched.of(response, topic, key, context.writer(exchange.connection()), lost);
        return StoredRecord.uncompressedBytes(response.payload()) <= DECODE_ON_LOOP_BYTES
                ? CompletableFuture.completedFuture(encode.get())
                : exchange.offLoop(encode);
    }

    private Command deliver(Exchange exchange, ReadAhead.Key key, Fetched fetched, long fetchedNanos) {
        Command request = exchange.request();
        int maxMessages = Math.max(
                1, Math.min(request.integer("maxMsgNums"), context.settings().maxPullMessages()));
        int maxBytes = request.integer("maxMsgBytes", 0);
        int count = fetched.fitting(maxMessages, maxBytes > 0 ? maxBytes : Integer.MAX_VALUE);
        Fetched first = fetched.first(count);
        if (count < fetched.messages().size()) {
            readAhead.put(key.at(first.nextOffset()), fetched.after(count), fetchedNanos);
        }
        int code = count > 0
                ? ResponseCode.SUCCESS
                : first.nextOffset() > key.offset() ? ResponseCode.PULL_RETRY_IMMEDIATELY : ResponseCode.PULL_NOT_FOUND;
        return response(exchange, code, first, pullFrom(exchange, key));
    }

    /** An error makes a consumer pause for seconds, so an election or a busy node looks like an empty queue. */
    private CompletableFuture<Command> recover(Exchange exchange, ReadAhead.Key key, Throwable thrown) {
        if (!(Futures.cause(thrown) instanceof CallFailedException failed)) {
            throw Futures.rethrow(thrown);
        }
        return switch (failed.code()) {
            case OFFSET_OUT_OF_RANGE, POSITION_RESET -> offsetMoved(exchange, key);
            case NOT_LEADER, NOT_READY, TIMED_OUT, BUSY, QUOTA_EXCEEDED ->
                exchange.after(Math.max(20, Math.min(1_000, failed.failure().getRetryAfterMs())))
                        .thenApply(due -> response(
                                exchange,
                                ResponseCode.PULL_NOT_FOUND,
                                new Fetched(List.of(), key.offset(), 0, key.offset()),
                                0));
            default -> throw failed;
        };
    }

    /** The client discards its position on this response, so the bounds come from a leader that has confirmed its leadership. */
    private CompletableFuture<Command> offsetMoved(Exchange exchange, ReadAhead.Key key) {
        ClassicQueueRequest query = ClassicQueueRequest.newBuilder()
                .setGroup(key.group())
                .setTopicUid(key.topicUid())
                .setPartition(key.partition())
                .build();
        return queues.call(exchange, query, TIMEOUT).thenApply(queue -> {
            long min = queue.getLogStartOffset();
            long max = queue.getEndOffset();
            boolean broadcast = isBroadcast(exchange, key.group());
            long wanted = key.offset();
            if (queue.getResetPending() && !broadcast) {
                wanted = queue.getOffset();
            } else if (wanted > max && followsResponses(exchange)) {
                // The topic was deleted and created again. Moving to the end would skip its first messages.
                wanted = broadcast ? min : queue.getOffset();
            }
            long next = Math.max(min, Math.min(max, wanted));
            boolean moved = next != key.offset();
            if (moved) {
                rebalances.remind(exchange.connection(), key.group(), QUEUE_DROPPED_MS);
            }
            return response(
                    exchange,
                    moved ? ResponseCode.PULL_OFFSET_MOVED : ResponseCode.PULL_RETRY_IMMEDIATELY,
                    new Fetched(List.of(), next, min, max),
                    pullFrom(exchange, key));
        });
    }

    /** Push and lite pull consumers take their offsets from the broker; other pull consumers choose any. */
    private boolean followsResponses(Exchange exchange) {
        int flags = exchange.request().integer("sysFlag");
        ClientDirectory.Member member = member(exchange);
        return (flags & LITE_PULL) != 0
                || (flags & HAS_SUBSCRIPTION) == 0
                || (member != null && GroupAccess.isPush(member));
    }

    /** The leader, once it has the client's heartbeat: a client sends no SQL92 pull to an address that has not answered one. */
    private int pullFrom(Exchange exchange, ReadAhead.Key key) {
        int leader = context.routes()
                .pullFrom(key.topicUid(), key.partition(), exchange.connection().listener());
        List<Integer> heard = context.clients().nodesOf(exchange.connection().clientId());
        return heard.isEmpty() || heard.contains(leader) ? leader : 0;
    }

    private static Command response(Exchange exchange, int code, Fetched fetched, int suggestedBroker) {
        return exchange.request()
                .response(code)
                .withFields(Map.of(
                        "suggestWhichBrokerId", Integer.toString(suggestedBroker),
                        "nextBeginOffset", Long.toString(fetched.nextOffset()),
                        "minOffset", Long.toString(fetched.minOffset()),
                        "maxOffset", Long.toString(fetched.maxOffset())))
                .withBody(fetched.body());
    }
}
