package io.raftmq.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.access.Session;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Recipient;
import io.raftmq.broker.api.ResponseMemory;
import io.raftmq.client.wire.proto.ClientInfo;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One client's connection. A request counts from its arrival until its answer has left for the socket; at the bound the
 * connection is not read any more, so a client that pipelines too much or does not read is held back by TCP, and nobody
 * else is.
 */
public final class Connection implements Caller {
    /** Enough for a quick reader of many partitions to be kept busy. */
    private static final long MOST_COPIED = 8 << 20;

    private static final int MAX_SOFTWARE_CHARS = 100;

    private final Channel channel;
    private final InetAddress address;
    private final RequestMemory memory;
    private final ResponseMemory responses;
    private final int maxInFlight;
    private final long maxInFlightBytes;
    private final Session session = new Session();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong inFlightBytes = new AtomicLong();
    private volatile boolean fromNode;
    private volatile boolean paused;
    private volatile String clientId = "";
    private volatile String software = "";

    Connection(
            Channel channel,
            InetAddress address,
            RequestMemory memory,
            ResponseMemory responses,
            int maxInFlight,
            long maxInFlightBytes) {
        this.channel = channel;
        this.address = address;
        this.memory = memory;
        this.responses = responses;
        this.maxInFlight = maxInFlight;
        this.maxInFlightBytes = maxInFlightBytes;
    }

    @Override
    public InetAddress address() {
        return address;
    }

    @Override
    public boolean isOpen() {
        return channel.isActive();
    }

    @Override
    public boolean takesAnswers() {
        return channel.isWritable();
    }

    @Override
    public boolean isBehind() {
        ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
        return waiting != null && waiting.totalPendingWriteBytes() > MOST_COPIED;
    }

    @Override
    public Session session() {
        return session;
    }

    @Override
    public EventExecutor loop() {
        return channel.eventLoop();
    }

    @Override
    public void later(int ms, Runnable task) {
        var unused = channel.eventLoop().schedule(task, ms, TimeUnit.MILLISECONDS);
    }

    @Override
    public void nameClient(String id) {
        clientId = id;
    }

    @Override
    public void nameSoftware(String name) {
        software = name.substring(0, Math.min(name.length(), MAX_SOFTWARE_CHARS));
    }

    /** This connection as a client of the native protocol. */
    ClientInfo describe() {
        Principal principal = session.principal();
        return ClientInfo.newBuilder()
                .setProtocol("native")
                .setAddress(
                        ProxyProtocol.remoteAddress(channel) instanceof InetSocketAddress remote
                                ? NetUtil.toSocketAddressString(remote)
                                : "")
                .setClientId(clientId)
                .setUser(principal == null ? "" : principal.name())
                .setSoftware(software)
                .build();
    }

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public void markFromNode() {
        fromNode = true;
    }

    @Override
    public boolean isFromNode() {
        return fromNode;
    }

    /** Requests that wait for their answers. */
    int inFlight() {
        return inFlight.get();
    }

    /** Whether requests in flight use less than half of this connection's limits, and of the node's memory for them. */
    public boolean hasRoomToSpare() {
        return inFlight.get() < maxInFlight / 2
                && inFlightBytes.get() < maxInFlightBytes / 2
                && memory.used() < memory.bound() / 2;
    }

    /** Counts a request in; answers whether the node has memory for it. */
    public boolean take(int bytes) {
        inFlight.incrementAndGet();
        inFlightBytes.addAndGet(bytes);
        settleReading();
        return memory.take(bytes);
    }

    ResponseMemory responses() {
        return responses;
    }

    /** See {@link WireServer#recipient}. */
    public Recipient newRecipient(int copies) {
        return StalledReaderCloser.watch(channel, new Recipient(responses, copies));
    }

    /** Writes the answer of a request of so many bytes; it counts until it has left. {@code ended} runs then, and {@code lost} too if it could not. */
    public void write(Object answer, int requestBytes, Runnable ended, Runnable lost) {
        channel.writeAndFlush(answer).addListener((ChannelFutureListener) done -> {
            forget(requestBytes);
            ended.run();
            if (!done.isSuccess()) {
                channel.close();
                lost.run();
            }
        });
    }

    /** Counts a request out. */
    public void forget(int bytes) {
        inFlight.decrementAndGet();
        inFlightBytes.addAndGet(-bytes);
        memory.release(bytes);
        settleReading();
    }

    /** Stops reading whatever the bounds allow, or ends such a pause. */
    public void pauseReading(boolean pause) {
        paused = pause;
        settleReading();
    }

    void close() {
        channel.close();
    }

    /** Whether the bounds let more in. */
    boolean isRead() {
        return channel.config().isAutoRead();
    }

    /** Reads on or stops reading, as the bounds and the socket's own buffer say. Called whenever one of them moved. */
    void settleReading() {
        boolean read = !paused
                && inFlight.get() < maxInFlight
                && inFlightBytes.get() < maxInFlightBytes
                && channel.isWritable();
        if (read == channel.config().isAutoRead()) {
            return;
        }
        if (channel.eventLoop().inEventLoop()) {
            channel.config().setAutoRead(read);
            if (!read) {
                // Another thread may have ended a request meanwhile, and found reading still on.
                settleReading();
            }
        } else {
            channel.eventLoop().execute(this::settleReading);
        }
    }

    @Override
    public String toString() {
        return String.valueOf(ProxyProtocol.remoteAddress(channel));
    }
}
