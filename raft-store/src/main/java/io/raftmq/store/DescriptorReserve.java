package io.raftmq.store;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.unix.UnixChannel;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listening socket's handler that keeps the last file descriptors for the store, whatever the connection limits allow. The kernel
 * assigns the lowest free number, so a connection's own number tells how many are in use. Only epoll reveals it. Thread-safe.
 */
@ChannelHandler.Sharable
public final class DescriptorReserve extends ChannelInboundHandlerAdapter {
    /** How many files the process may open. */
    private static final long LIMIT =
            ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                            && unix.getMaxFileDescriptorCount() > 0
                    ? unix.getMaxFileDescriptorCount()
                    : Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(DescriptorReserve.class);
    private static final long RESERVED = Math.min(1_024, LIMIT / 8);
    private static final long WARN_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    public static final DescriptorReserve CLIENT_PORTS = new DescriptorReserve(LIMIT - RESERVED);

    /** Other nodes can still connect when clients are refused. */
    public static final DescriptorReserve RAFT_PORT = new DescriptorReserve(LIMIT - RESERVED / 2);

    private final long firstReserved;
    private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - WARN_EVERY_NANOS);

    DescriptorReserve(long firstReserved) {
        this.firstReserved = firstReserved;
    }

    private boolean admits(Channel connection) {
        if (!(connection instanceof UnixChannel unix) || unix.fd().intValue() < firstReserved) {
            return true;
        }
        long last = warnedNanos.get();
        long now = System.nanoTime();
        if (now - last >= WARN_EVERY_NANOS && warnedNanos.compareAndSet(last, now)) {
            LOG.warn(
                    "refusing connections: {} of {} file descriptors are in use, and the store needs the rest; raise the limit (LimitNOFILE, ulimit -n)",
                    firstReserved,
                    LIMIT);
        }
        return false;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        if (accepted instanceof Channel connection && !admits(connection)) {
            connection.unsafe().closeForcibly(); // it has no event loop yet
        } else {
            context.fireChannelRead(accepted);
        }
    }
}
