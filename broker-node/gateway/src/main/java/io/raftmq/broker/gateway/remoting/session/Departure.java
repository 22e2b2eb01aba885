package io.raftmq.broker.gateway.remoting.session;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOption;
import io.raftmq.broker.gateway.common.Gateway;
import io.raftmq.broker.gateway.remoting.codec.ClientKind;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.CommandCodec;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Follows the requests of one connection, so that a stopping node can end it without failing any, and to tell why it ended. Thread-safe. */
public final class Departure {
    /** The release ordinal of 5.3.1. Later clients reconnect on GO_AWAY, and repeat the request once. */
    private static final int LAST_VERSION_WITHOUT_GO_AWAY = 475;

    private static final int UNREGISTER_CLIENT = 35;
    private static final int ROUTE = 105;
    private static final int PULL = 11;
    private static final int LITE_PULL = 361;
    private static final int POP = 200_050;
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int CLOSE_AFTER_RESPONSE_MS = 5;

    private final Channel channel;
    private final long openedNanos = System.nanoTime();
    private final Set<Command> polls = Collections.newSetFromMap(new IdentityHashMap<>(2));
    /** Without route requests, which every node gets as a name server. */
    private long requests;
    /** Without long polls. */
    private int inFlight;

    private long lastRequestNanos;
    private boolean followsGoAway;
    private boolean sendingAway;
    private boolean told;
    private boolean exiting;
    private boolean cutOff;

    Departure(Channel channel) {
        this.channel = channel;
    }

    /** Returns the refusal if the request is not to be served here. {@link #finish} follows in any case. */
    synchronized @Nullable RefusedException begin(Command request) {
        if (request.code() == ROUTE) {
            return null;
        }
        requests++;
        exiting = request.code() == UNREGISTER_CLIENT || !ClientKind.of(request).flagsOneWay();
        if (!sendingAway || followsGoAway || !isPoll(request)) {
            lastRequestNanos = System.nanoTime();
        }
        followsGoAway = request.version() > LAST_VERSION_WITHOUT_GO_AWAY
                && request.language().equals("JAVA");
        if (isPoll(request)) {
            polls.add(request);
        } else {
            inFlight++;
        }
        return sendingAway && !request.isOneWay() && (followsGoAway || isPoll(request)) ? refusal() : null;
    }

    /** Returns false if the request already has its response. */
    synchronized boolean finish(Command request) {
        if (isPoll(request)) {
            return polls.remove(request);
        }
        if (request.code() != ROUTE && --inFlight == 0 && sendingAway && !followsGoAway) {
            // A request that crosses the close fails. That is least likely just after a response that no request has
            // followed.
            long seen = requests;
            var unused = channel.eventLoop()
                    .schedule(() -> closeUnlessUsed(seen), CLOSE_AFTER_RESPONSE_MS, TimeUnit.MILLISECONDS);
        }
        return true;
    }

    private static boolean isPoll(Command request) {
        return !request.isOneWay() && (request.code() == PULL || request.code() == LITE_PULL || request.code() == POP);
    }

    synchronized void closed(boolean nodeIsCutOff) {
        cutOff = nodeIsCutOff;
    }

    /**
     * Whether the client may have gone on through another node. Not so if it has shut down, which leaves its pending sends wanted. That
     * is also assumed of a client whose one-way sends look like any other.
     */
    public boolean hasMovedOn() {
        if (channel.isActive()) {
            return false;
        }
        synchronized (this) {
            return cutOff || !exiting;
        }
    }

    /** Whether the client has used this node as a broker. */
    public synchronized boolean isUsed() {
        return requests > 0;
    }

    /** Whether only long polls are in flight, and no request has arrived lately. */
    public synchronized boolean isQuiet() {
        return requests == 0 || (inFlight == 0 && System.nanoTime() - lastRequestNanos > QUIET_NANOS);
    }

    /** Makes a client behind a load balancer reconnect. To be repeated until the connection has closed. */
    public synchronized void sendAway() {
        // A new connection may carry a request that was sent away before, and a second GO_AWAY would fail it.
        if (System.nanoTime() - openedNanos < Gateway.BALANCER_WAIT.toNanos()) {
            return;
        }
        sendingAway = true;
        endPolls();
        if (isQuiet() && (told || !followsGoAway)) {
            long seen = requests;
            channel.eventLoop().execute(() -> closeUnlessUsed(seen));
        }
    }

    /** Responds to the long polls. A client that misses the close would wait 30 s for them. */
    public synchronized void endPolls() {
        for (Command poll : polls) {
            var unused = channel.writeAndFlush(
                    Unpooled.wrappedBuffer(CommandCodec.encode(Refusals.response(poll, refusal()))));
        }
        polls.clear();
    }

    /** Consumers repeat a pull at once after FLOW_CONTROL, and pause after other errors, which leaves time to close. */
    private RefusedException refusal() {
        told = sendingAway;
        int code = !sendingAway
                ? ResponseCode.FLOW_CONTROL
                : followsGoAway ? ResponseCode.GO_AWAY : ResponseCode.SERVICE_NOT_AVAILABLE;
        return new RefusedException(code, "this node is stopping; use another");
    }

    private void closeUnlessUsed(long seen) {
        synchronized (this) {
            if (requests != seen || !channel.isActive()) {
                return;
            }
        }
        // A reset would make a load balancer discard the last responses.
        channel.config().setOption(ChannelOption.SO_LINGER, -1);
        var unused = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
}
