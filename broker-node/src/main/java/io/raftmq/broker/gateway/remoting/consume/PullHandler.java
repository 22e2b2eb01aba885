package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.codec.StoredMessageWriter;
import io.raftmq.broker.gateway.remoting.codec.TopicNames;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.proto.FetchOffsetRequest;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** PULL_MESSAGE and LITE_PULL_MESSAGE: reads a queue from an offset, as a long poll if the client allows it. */
final class PullHandler implements CommandHandler {
    static final int PULL_MESSAGE = 11;
    static final int LITE_PULL_MESSAGE = 361;

    private static final int MAY_WAIT = 2;
    private static final int HAS_SUBSCRIPTION = 4;
    private static final int MAX_WAIT_MS = 25_000;
    private static final int FETCH_BYTES = 256 << 10;
    private static final int DECODE_ON_LOOP_BYTES = 512 << 10;
    private static final int LOOK_FOR_TOPIC_MS = 500;
    /** With the longest wait this stays below the 30 s after which clients give up. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final GatewayContext context;
    private final ReadAhead readAhead = new ReadAhead();

    PullHandler(GatewayContext context) {
        this.context = context;
        context.every(Duration.ofSeconds(5), context.node().loops().next(), readAhead::evict);
    }

    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        Command request = exchange.request();
        String name = request.text("topic");
        exchange.requireGroup(request.text("consumerGroup"));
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
                .setFilter(key.filter().equals(FilterSyntax.ALL) ? "" : key.filter())
                .build();
        return exchange.call(Request.of(ApiKey.FETCH, fetch, FetchResponse.parser())
                        .withTimeout(TIMEOUT)
                        .retryingFor(TIMEOUT)
                        .asRepeatable())
                .thenCompose(response -> encode(exchange, response, topic, key))
                .thenApply(fetched -> deliver(exchange, key, fetched, System.nanoTime()))
                .exceptionallyCompose(thrown -> recover(exchange, key, thrown));
    }

    /** The pull's own subscription, else the one in its client's heartbeat, else the group's newest. */
    private String filter(Exchange exchange) {
        Command request = exchange.request();
        if ((request.integer("sysFlag") & HAS_SUBSCRIPTION) != 0) {
            return Filters.toNative(request.text("expressionType", Filters.TAG), request.text("subscription", "*"));
        }
        String group = request.text("consumerGroup");
        String topic = request.text("topic");
        ClientDirectory.Member own =
                context.clients().member(group, exchange.connection().clientId());
        return (own != null ? Stream.of(own) : context.clients().members(group).stream())
                .sorted(Comparator.comparingLong(member -> -member.client().getChangedMs()))
                .flatMap(member -> member.consumer().getSubscriptionsList().stream())
                .filter(subscription -> subscription.getTopic().equals(topic))
                .findFirst()
                .map(subscription -> Filters.toNative(subscription.getType(), subscription.getExpression()))
                .orElseThrow(() -> new RefusedException(
                        ResponseCode.SUBSCRIPTION_NOT_EXIST,
                        "no heartbeat of group " + RefusedException.quote(group) + " has subscribed to topic "
                                + RefusedException.quote(topic)));
    }

    private CompletableFuture<Fetched> encode(
            Exchange exchange, Response<FetchResponse> response, Topic topic, ReadAhead.Key key) {
        if (exchange.connection().isBehind()) {
            throw new RefusedException(ResponseCode.FLOW_CONTROL, "the client is not reading its responses");
        }
        Supplier<Fetched> encode = () -> Fetched.of(response, topic, key.partition(), key.offset(), context.writer());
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
        return response(exchange, code, first, context.routes().pullFrom(key.topicUid(), key.partition()));
    }

    /** An error makes a consumer pause for seconds, so an election or a busy node looks like an empty queue. */
    private CompletableFuture<Command> recover(Exchange exchange, ReadAhead.Key key, Throwable thrown) {
        if (!(Futures.cause(thrown) instanceof CallFailedException failed)) {
            throw Futures.rethrow(thrown);
        }
        return switch (failed.code()) {
            case OFFSET_OUT_OF_RANGE -> offsetMoved(exchange, key);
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
        FetchOffsetRequest header = FetchOffsetRequest.newBuilder()
                .setGroup(key.group())
                .setTopicUid(key.topicUid())
                .setPartition(key.partition())
                .build();
        return exchange.call(Request.of(ApiKey.FETCH_OFFSET, header, FetchOffsetResponse.parser())
                        .withTimeout(TIMEOUT)
                        .asRepeatable())
                .thenApply(response -> {
                    long min = response.header().getLogStartOffset();
                    long max = response.header().getEndOffset();
                    long next = Math.max(min, Math.min(max, key.offset()));
                    int code =
                            next == key.offset() ? ResponseCode.PULL_RETRY_IMMEDIATELY : ResponseCode.PULL_OFFSET_MOVED;
                    return response(
                            exchange,
                            code,
                            new Fetched(List.of(), next, min, max),
                            context.routes().pullFrom(key.topicUid(), key.partition()));
                });
    }

    private static Command response(Exchange exchange, int code, Fetched fetched, int suggestedBroker) {
        return exchange.request()
                .response(code)
                .withFields(Map.of(
                        "suggestWhichBrokerId", Integer.toString(suggestedBroker),
                        "nextBeginOffset", Long.toString(fetched.nextOffset()),
                        "minOffset", Long.toString(fetched.minOffset()),
                        "maxOffset", Long.toString(fetched.maxOffset())))
                .withBody(StoredMessageWriter.concat(
                        fetched.messages().stream().map(Fetched.Encoded::bytes).toList()));
    }
}
