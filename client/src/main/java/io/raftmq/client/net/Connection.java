package io.raftmq.client.net;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.concurrent.ScheduledFuture;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.FailureCode;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.Build;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.ErrorCode.Retry;
import io.raftmq.client.wire.InboundFrame;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.OutboundFrame;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.HandshakeRequest;
import io.raftmq.client.wire.proto.HandshakeResponse;
import io.raftmq.client.wire.proto.PingRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one broker: dialled by the first request, dialled again by the first one after it broke. Requests are
 * pipelined; answers find theirs by correlation id.
 *
 * <pre>
 * IDLE -> DIALLING -> GREETING (and logging in) -> READY -> IDLE (broken) ; any -> CLOSED
 * </pre>
 *
 * Everything below {@link #send} runs on one event loop, so there are no locks.
 */
final class Connection {
    private enum State {
        IDLE,
        DIALLING,
        GREETING,
        READY,
        CLOSED
    }

    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
    /** Netty would read 64 KiB at most, and the answer to a reader who is behind has mebibytes. */
    private static final int LONGEST_READ = 256 << 10;

    private final Endpoint endpoint;
    private final ClientOptions options;
    private final ClientTls tls;
    private final @Nullable Login login;
    private final ClientThreads threads;
    private final SilenceListener silences;
    private final ClusterIdentity cluster;
    private final EventLoop loop;
    /** Requests given to this connection and not yet settled: its bound covers the loop's task queue too. */
    private final AtomicInteger admitted = new AtomicInteger();

    private final IntObjectHashMap<Call<?>> inFlight = new IntObjectHashMap<>();
    private final ArrayDeque<Call<?>> waiting = new ArrayDeque<>();
    private final ConnectBackoff backoff = new ConnectBackoff();
    private State state = State.IDLE;
    private @Nullable Channel channel;
    private int lastCorrelationId;
    private Hearing hearing;
    /** Who answered the handshake. */
    private HandshakeResponse peer = HandshakeResponse.getDefaultInstance();
    /** Why the broker did not take this client when it was dialled last. */
    private @Nullable RequestException refusal;

    /** @param login null: the client is nobody */
    Connection(
            Endpoint endpoint,
            ClientOptions options,
            ClientTls tls,
            @Nullable Login login,
            ClientThreads threads,
            ClusterIdentity cluster,
            SilenceListener silences) {
        this.cluster = cluster;
        this.endpoint = endpoint;
        this.options = options;
        this.tls = tls;
        this.login = login;
        this.threads = threads;
        this.silences = silences;
        this.loop = threads.eventLoop();
        this.hearing = newHearing();
    }

    private Hearing newHearing() {
        return new Hearing(options.heartbeatInterval(), options.silenceTimeout(), System.nanoTime());
    }

    /**
     * Sends a request.
     *
     * @param nodeId the node that is expected here, or {@link Connections#ANY_NODE}
     * @param payload owned by this call from now on, or null
     * @param timeout from now to the answer
     * @return completes on the event loop: what is chained to it must neither block nor run an application's code
     */
    <Q extends Message, T extends Message> CompletableFuture<Reply<T>> send(
            int nodeId, ApiKey<Q, T> api, Q header, @Nullable ByteBuf payload, Duration timeout) {
        Call<T> call = new Call<>(api, header, payload);
        call.nodeId = nodeId;
        if (admitted.incrementAndGet() > options.maxInFlightRequests()) {
            admitted.decrementAndGet();
            call.fail(RequestException.local(
                    FailureCode.BUSY,
                    options.maxInFlightRequests() + " requests to " + endpoint
                            + " are already in flight; retry later or raise maxInFlightRequests"));
            return call.future;
        }
        if (!threads.tryExecute(loop, () -> accept(call, timeout))) {
            admitted.decrementAndGet();
            call.fail(closed());
        }
        return call.future;
    }

    private void accept(Call<?> call, Duration timeout) {
        if (state == State.CLOSED) {
            settle(call, closed());
            return;
        }
        if (state == State.IDLE && !backoff.mayDial(nowMs())) {
            settle(
                    call,
                    refusal != null
                            ? refusal
                            : RequestException.connection(
                                    endpoint + " could not be reached; waiting before reconnecting", false, null));
            return;
        }
        call.timeout(threads.after(timeout, () -> threads.tryExecute(loop, () -> expire(call, timeout))));
        if (state == State.READY) {
            writeIfExpected(call);
            return;
        }
        waiting.add(call);
        if (state == State.IDLE) {
            dial();
        }
    }

    private void settle(Call<?> call, RequestException failure) {
        admitted.decrementAndGet();
        call.fail(failure);
    }

    private void expire(Call<?> call, Duration timeout) {
        if (call.isDone()) {
            return;
        }
        if (call.isWritten()) {
            inFlight.remove(call.correlationId());
        } else {
            waiting.remove(call);
        }
        settle(
                call,
                RequestException.timedOut(
                        endpoint + " did not respond to " + call.api + " within " + timeout.toMillis() + " ms",
                        call.isWritten()));
    }

    private void writeIfExpected(Call<?> call) {
        if (call.nodeId != Connections.ANY_NODE && call.nodeId != peer.getNodeId()) {
            settle(
                    call,
                    RequestException.noLeader(endpoint + " is node " + peer.getNodeId() + ", not node " + call.nodeId
                            + "; if this persists, check the nodes' advertised addresses"));
        } else {
            write(call);
        }
    }

    private void write(Call<?> call) {
        Channel to = channel;
        if (to == null) {
            settle(call, RequestException.connection("not connected to " + endpoint, false, null));
            return;
        }
        int correlationId = ++lastCorrelationId;
        inFlight.put(correlationId, call);
        hearing.asked(System.nanoTime());
        ByteBuf payload = call.takeForWriting(correlationId);
        // A write that fails closes the channel, which fails the call.
        ChannelFuture unused = to.writeAndFlush(OutboundFrame.request(call.api, correlationId, call.header, payload))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    // ------------------------------------------------------------ dialling

    private void dial() {
        state = State.DIALLING;
        refusal = null;
        ChannelFuture dialled = threads.dialling(loop)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.RECVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator(64, 2048, LONGEST_READ))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        options.connectTimeout().toMillis())
                .handler(new ConnectionPipeline(this, pipeline -> tls.guard(pipeline, endpoint, threads::decode)))
                .connect(endpoint.host(), endpoint.port());
        channel = dialled.channel();
        ChannelFuture unused = dialled.addListener(done -> {
            if (done.isSuccess()) {
                listen();
                // What comes of a handshake that fails is told by the pipeline.
                tls.whenSecure(dialled.channel(), this::greet);
            } else {
                broken("could not be reached: " + ConnectFailures.reason(done.cause()), done.cause());
            }
        });
    }

    /** The system took the connection; whether the broker is well shows once it says something, be it over TLS. */
    private void listen() {
        hearing = newHearing();
        hearing.pinged(System.nanoTime());
        scheduleHeartbeat();
    }

    private void greet() {
        if (state != State.DIALLING) {
            return;
        }
        state = State.GREETING;
        hearing.heard(System.nanoTime());
        hearing.pinged(System.nanoTime());
        HandshakeRequest hello = HandshakeRequest.newBuilder()
                .setClientId(options.clientId())
                .setSoftware("raftmq-java/" + Build.CURRENT.version())
                .build();
        Completion.then(askAtOnce(ApiKey.HANDSHAKE, hello), answer -> greeted(answer.header()), failure -> {
            if (failure.retry() == Retry.NEVER) {
                refusal = failure;
            }
            closeChannel("the handshake failed: " + failure.getMessage());
        });
    }

    private void greeted(HandshakeResponse answer) {
        peer = answer;
        RequestException foreign = cluster.check(endpoint, answer.getClusterId());
        if (foreign == null) {
            logIn();
        } else {
            refusal = foreign;
            closeChannel(String.valueOf(foreign.getMessage()));
        }
    }

    private void logIn() {
        Channel greeted = channel;
        if (login == null || greeted == null) {
            ready();
            return;
        }
        Completion.then(
                login.on(
                        loop,
                        message -> greeted == channel
                                ? askAtOnce(ApiKey.AUTHENTICATE, message)
                                : CompletableFuture.failedFuture(
                                        RequestException.connection(endpoint + " is disconnected", false, null))),
                done -> {
                    if (greeted == channel) {
                        ready();
                    }
                },
                failure -> {
                    if (greeted == channel) {
                        refusal = failure;
                        closeChannel("the login failed: " + failure.getMessage());
                    }
                });
    }

    /** Asks before those who wait for the connection to be ready. */
    private <Q extends Message, T extends Message> CompletableFuture<Reply<T>> askAtOnce(ApiKey<Q, T> api, Q header) {
        Call<T> call = new Call<>(api, header, null);
        admitted.incrementAndGet();
        write(call);
        return call.future;
    }

    private void ready() {
        if (state != State.GREETING) {
            return;
        }
        state = State.READY;
        tls.worked();
        backoff.succeeded();
        Call<?> next;
        while ((next = waiting.poll()) != null) {
            writeIfExpected(next);
        }
    }

    // ------------------------------------------------------------ what the pipeline reports

    void heard() {
        if (state != State.DIALLING) { // when it is asked for a sign of life in TLS's handshake, it cannot give one
            hearing.heard(System.nanoTime());
        }
    }

    /** Takes the frame over. */
    void answered(InboundFrame frame) {
        try {
            Call<?> call = inFlight.remove(frame.correlationId());
            if (call == null || !frame.isResponse()) {
                return; // it came after its request had timed out
            }
            admitted.decrementAndGet();
            try {
                if (frame.isError()) {
                    RequestException failure = RequestException.answered(frame.header(Failure.parser()), endpoint);
                    if (state == State.READY && login != null && failure.code() == FailureCode.UNAUTHENTICATED) {
                        // Before the call is told: whoever tries again logs in anew, and hears then whether it is for
                        // good.
                        closeChannel("the user has changed since the login");
                        call.fail(failure.elsewhere());
                    } else {
                        call.fail(failure);
                    }
                } else {
                    call.succeed(frame);
                }
            } catch (MalformedException e) {
                call.fail(RequestException.result(
                        ErrorCode.MALFORMED.id(), endpoint + " sent a malformed response: " + e.getMessage()));
                closeChannel("it sent a malformed frame");
            }
        } finally {
            frame.release();
        }
    }

    void broken(String why, @Nullable Throwable cause) {
        channel = null;
        if (state == State.CLOSED) {
            failAll(closed());
            return;
        }
        if (state != State.READY) {
            backoff.failed(nowMs());
            refusal = refusal != null || cause == null ? refusal : tls.failure(endpoint, cause);
        }
        state = State.IDLE;
        LOG.debug("client {}: {} {}", options.clientId(), endpoint, why);
        failAll(refusal != null ? refusal : RequestException.connection(endpoint + " " + why, true, cause));
    }

    private void failAll(RequestException failure) {
        List<Call<?>> sent = new ArrayList<>(inFlight.values());
        List<Call<?>> unsent = new ArrayList<>(waiting);
        inFlight.clear();
        waiting.clear();
        // Before anybody is told: who hears of a failure may ask at once, and with that dial anew.
        RequestException nothingSent = failure.code() == FailureCode.CLOSED || failure == refusal
                ? failure
                : RequestException.connection(String.valueOf(failure.getMessage()), false, failure.getCause());
        RequestException told = failure.code() == FailureCode.CLOSED ? failure.perhapsDone() : failure;
        sent.forEach(call -> settle(call, told));
        unsent.forEach(call -> settle(call, nothingSent));
    }

    // ------------------------------------------------------------ heartbeats

    private void scheduleHeartbeat() {
        Channel of = channel;
        ScheduledFuture<?> unused =
                loop.schedule(() -> heartbeat(of), Hearing.PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void heartbeat(@Nullable Channel of) {
        if (of == null || of != channel) {
            return; // that connection is gone, and its heartbeats with it
        }
        long now = System.nanoTime();
        switch (hearing.next(now, state == State.DIALLING || !inFlight.isEmpty())) {
            case PING -> ping(now);
            case SUSPECT -> silences.silent(endpoint, hearing.sinceNanos());
            case GIVE_UP -> {
                closeChannel(
                        "did not respond for " + TimeUnit.NANOSECONDS.toMillis(now - hearing.sinceNanos()) + " ms");
                return;
            }
            case NOTHING -> {}
        }
        scheduleHeartbeat();
    }

    private void ping(long now) {
        hearing.pinged(now);
        var unused = askAtOnce(ApiKey.PING, PingRequest.getDefaultInstance());
    }

    // ------------------------------------------------------------ closing

    private void closeChannel(String why) {
        Channel open = channel;
        if (open != null) {
            LOG.debug("client {}: closing the connection to {}: {}", options.clientId(), endpoint, why);
            ChannelFuture unused = open.close();
        }
    }

    /**
     * Breaks the connection if nothing has been heard since that moment: nothing will come of what is unanswered, but
     * whether it took effect nobody knows. The next request dials anew.
     */
    void abandon(long silentSinceNanos, String why) {
        threads.tryExecute(loop, () -> {
            if (hearing.sinceNanos() - silentSinceNanos <= 0) {
                closeChannel(why);
            }
        });
    }

    /** Fails what is pending with CLOSED, and everything sent from now on. */
    void close() {
        threads.tryExecute(loop, () -> {
            state = State.CLOSED;
            closeChannel("the client is closing");
            failAll(closed());
        });
    }

    private RequestException closed() {
        return RequestException.local(FailureCode.CLOSED, "the client is closed");
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
