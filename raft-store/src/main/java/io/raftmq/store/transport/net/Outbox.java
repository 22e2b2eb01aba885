package io.raftmq.store.transport.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import io.raftmq.store.threads.LoopIterations;
import io.raftmq.store.transport.frame.MessageType.Urgency;
import io.raftmq.store.transport.frame.OutgoingFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Frames on their way out of one connection. Little is handed to the channel at a time (its write buffer's high-water
 * mark), so an urgent frame overtakes bulk that still waits here. Bounded in bytes: a full outbox refuses. Small frames that
 * leave together are encoded into one buffer.
 */
final class Outbox {
    /** A longer frame is encoded at once, by the thread that offers it. */
    static final int MAX_SMALL_FRAME = 8 << 10;

    /** With one more small frame, a shared buffer still comes from the allocator's thread cache. */
    private static final int SHARED_BUFFER_BYTES = 24 << 10;

    /** Has either a small frame or an encoded one. */
    private record Outgoing(
            @Nullable OutgoingFrame small,
            ByteBuf encoded,
            int length,
            @Nullable Call call) {
        static Outgoing of(OutgoingFrame frame, @Nullable Call call) {
            return frame.length() <= MAX_SMALL_FRAME
                    ? new Outgoing(frame, Unpooled.EMPTY_BUFFER, frame.length(), call)
                    : new Outgoing(null, OutgoingFrame.encode(Sockets.ALLOCATOR, List.of(frame)), frame.length(), call);
        }

        boolean isStale() {
            return call != null && call.isDone();
        }
    }

    private final long maxBytes;
    private final EventExecutor eventLoop;
    private final Queue<Outgoing> urgent = new ConcurrentLinkedQueue<>();
    private final Queue<Outgoing> bulk = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private volatile @Nullable Channel channel;

    Outbox(long maxBytes, EventExecutor eventLoop) {
        this.maxBytes = maxBytes;
        this.eventLoop = eventLoop;
    }

    /**
     * Takes a frame. Any thread.
     *
     * @param call the call it belongs to, so that it is not sent when that call has failed meanwhile
     * @return false if the outbox is full
     */
    boolean offer(OutgoingFrame frame, @Nullable Call call, Urgency urgency) {
        Outgoing outgoing = Outgoing.of(frame, call);
        int size = outgoing.length;
        if (bytes.addAndGet(size) > maxBytes) {
            bytes.addAndGet(-size);
            outgoing.encoded.release();
            return false;
        }
        (urgency == Urgency.URGENT ? urgent : bulk).add(outgoing);
        if (channel != null && drainScheduled.compareAndSet(false, true)) {
            if (urgency == Urgency.BULK && outgoing.small != null) {
                LoopIterations.atEnd(eventLoop, this::drain);
            } else {
                eventLoop.execute(this::drain);
            }
        }
        return true;
    }

    /** From now on frames go to {@code channel}. Event loop only. */
    void attach(Channel newChannel) {
        channel = newChannel;
        drain();
    }

    /** The channel is gone: what waits is released. Event loop only. */
    void detachAndClear() {
        channel = null;
        Outgoing next;
        while ((next = poll()) != null) {
            next.encoded.release();
        }
    }

    /** Hands frames to the channel while it takes them. Event loop only. */
    void drain() {
        drainScheduled.set(false);
        Channel to = channel;
        if (to == null) {
            return;
        }
        boolean wrote = false;
        List<OutgoingFrame> small = new ArrayList<>();
        int smallBytes = 0;
        while (to.isWritable()) {
            Outgoing next = poll();
            if (next == null) {
                break;
            }
            if (next.isStale()) {
                next.encoded.release();
                continue;
            }
            if (next.small != null) {
                small.add(next.small);
                smallBytes += next.length;
            }
            if (next.small == null || smallBytes >= SHARED_BUFFER_BYTES) {
                writeTogether(to, small);
                smallBytes = 0;
            }
            if (next.small == null) {
                Sockets.write(to, next.encoded);
            }
            wrote = true;
        }
        if (wrote) {
            writeTogether(to, small);
            to.flush();
        }
    }

    /** Empties the list. A failure closes the connection, as that of a write does, so that the calls are repeated. */
    private static void writeTogether(Channel to, List<OutgoingFrame> frames) {
        if (frames.isEmpty()) {
            return;
        }
        try {
            Sockets.write(to, OutgoingFrame.encode(Sockets.ALLOCATOR, frames));
        } catch (RuntimeException | OutOfMemoryError e) {
            to.pipeline().fireExceptionCaught(e);
        }
        frames.clear();
    }

    private @Nullable Outgoing poll() {
        Outgoing next = urgent.poll();
        if (next == null) {
            next = bulk.poll();
        }
        if (next != null) {
            bytes.addAndGet(-next.length);
        }
        return next;
    }
}
