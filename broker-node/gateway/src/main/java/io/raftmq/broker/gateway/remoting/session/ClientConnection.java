package io.raftmq.broker.gateway.remoting.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.LocalCaller;
import io.raftmq.broker.api.Recipient;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.config.Listener;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.CommandCodec;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.net.Connection;
import io.raftmq.broker.net.ProxyProtocol;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The connection of a RocketMQ client. Thread-safe; its state belongs to its event loop. */
public final class ClientConnection {
    private static final int MAX_AWAITED = 64;

    /** With this many bytes unsent, a connection gets no more large responses. */
    private static final long MAX_UNSENT_BYTES = 16 << 20;

    private static final int SMALL_BODY = 4 << 10;

    /** Starts at random, so that other nodes do not take a connection for one from before a restart. */
    private static final AtomicLong LAST_NUMBER = new AtomicLong(new SecureRandom().nextLong() >>> 2);

    private final long number = LAST_NUMBER.incrementAndGet();
    private final Channel channel;
    private final Connection limits;
    private final Recipient recipient;
    private final Departure departure;
    private final boolean nameServerPort;
    private final boolean vipPort;
    private final Listener listener;
    private final Access.Mode accessMode;
    private final InetSocketAddress remote;
    private final String address;
    private final AtomicInteger lastOpaque = new AtomicInteger();
    private final Map<Integer, CompletableFuture<Command>> awaited = new ConcurrentHashMap<>();

    ClientConnection(Channel channel, Connection limits, Listener listener, boolean nameServerPort, boolean vipPort) {
        this.vipPort = vipPort;
        this.listener = listener;
        this.channel = channel;
        this.limits = limits;
        this.departure = new Departure(channel);
        this.recipient = limits.newRecipient(Recipient.BINARY_COPIES);
        this.accessMode = Access.Mode.of(listener.access());
        this.nameServerPort = nameServerPort;
        this.remote = (InetSocketAddress) ProxyProtocol.remoteAddress(channel);
        this.address = remote.getAddress().getHostAddress() + ":" + remote.getPort();
    }

    /** Identifies it on this node; never 0. */
    public long number() {
        return number;
    }

    public Departure departure() {
        return departure;
    }

    public EventLoop loop() {
        return channel.eventLoop();
    }

    public InetSocketAddress remote() {
        return remote;
    }

    /** The client's address and port as text. */
    public String address() {
        return address;
    }

    /** Whether it came to the name server port, which also serves as the second broker of routes. */
    public boolean isNameServerPort() {
        return nameServerPort;
    }

    /** Whether it came to the port two below that of a route. Clients send no heartbeats there. */
    public boolean isVipPort() {
        return vipPort;
    }

    /** The listener that it came through. */
    public Listener listener() {
        return listener;
    }

    /** The access mode of its listener. */
    public Access.Mode accessMode() {
        return accessMode;
    }

    public boolean isOpen() {
        return channel.isActive();
    }

    /** Whether the client reads its responses so slowly that no large ones should be added. */
    public boolean isBehind() {
        return limits.isBehind();
    }

    /** The id from its last heartbeat; empty before the first. */
    public String clientId() {
        return limits.clientId();
    }

    public void nameClient(String id) {
        limits.nameClient(id);
    }

    /** For native requests with the client's permissions and quotas. */
    public LocalCaller caller(@Nullable Principal user, BooleanSupplier open) {
        LocalCaller caller = new LocalCaller(loop(), remote().getAddress(), open, user);
        caller.nameClient(clientId());
        caller.session().useMode(accessMode);
        return caller;
    }

    /** Runs on the event loop once the connection has closed. */
    public void onClose(Runnable task) {
        channel.closeFuture().addListener(closed -> task.run());
    }

    /** Sends a request that needs no response. It is dropped if the client is not reading. */
    public boolean sendOneWay(Command request) {
        if (!isOpen() || isBehind()) {
            return false;
        }
        write(request.numbered(lastOpaque.incrementAndGet(), true));
        return true;
    }

    /** Sends a request; fails with {@link RefusedException} if the client does not respond in time. */
    public CompletableFuture<Command> send(Command request, Duration timeout) {
        if (!isOpen() || isBehind() || awaited.size() >= MAX_AWAITED) {
            return CompletableFuture.failedFuture(
                    new RefusedException(ResponseCode.SYSTEM_BUSY, "the client at " + address + " is not responding"));
        }
        int opaque = lastOpaque.incrementAndGet();
        CompletableFuture<Command> response = new CompletableFuture<>();
        awaited.put(opaque, response);
        var alarm = loop().schedule(
                        () -> response.completeExceptionally(new RefusedException(
                                ResponseCode.CONSUME_TIMEOUT,
                                "the client at " + address + " did not respond within " + timeout.toMillis() + " ms")),
                        timeout.toMillis(),
                        TimeUnit.MILLISECONDS);
        write(request.numbered(opaque, false));
        return response.whenComplete((done, thrown) -> {
            awaited.remove(opaque);
            alarm.cancel(false);
        });
    }

    private void write(Command request) {
        ReservedMemory memory = newReservation();
        var unused = channel.writeAndFlush(frame(request, memory)).addListener(written -> memory.close());
    }

    public ReservedMemory newReservation() {
        return recipient.newReservation();
    }

    void responded(Command response) {
        CompletableFuture<Command> waiting = awaited.get(response.opaque());
        if (waiting != null) {
            waiting.complete(response);
        }
    }

    boolean isEncrypted() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    void pauseReading(boolean pause) {
        limits.pauseReading(pause);
    }

    public void close() {
        var unused = channel.close();
    }

    /** See {@link Connection#hasRoomToSpare}. */
    public boolean hasRoomToSpare() {
        return limits.hasRoomToSpare();
    }

    /** Counts a request against the connection's and the node's limits; false if the node's memory is full. */
    boolean take(int bytes) {
        return limits.take(bytes);
    }

    /** Ends a request that was counted with {@link #take}. */
    void finish(Command request, Command response, int bytes, ReservedMemory memory) {
        if (!loop().inEventLoop()) {
            // Otherwise a stopping node could find the connection idle and close it before the response is written.
            loop().execute(() -> finish(request, response, bytes, memory));
        } else if (!departure.finish(request) || request.isOneWay()) {
            limits.forget(bytes);
            memory.close();
        } else if (response.body().length > SMALL_BODY && channel.bytesBeforeWritable() > MAX_UNSENT_BYTES) {
            Command busy =
                    request.response(ResponseCode.SYSTEM_BUSY).withRemark("the client is not reading its responses");
            limits.write(frame(busy, memory), bytes, memory::close, () -> {});
        } else {
            limits.write(frame(response, memory), bytes, memory::close, () -> {});
        }
    }

    private static ByteBuf frame(Command command, ReservedMemory memory) {
        if (!memory.isEmpty() || command.body().length > SMALL_BODY) {
            memory.sending(command.body().length);
        }
        return Unpooled.wrappedBuffer(CommandCodec.head(command), command.body());
    }

    @Override
    public String toString() {
        return address;
    }
}
