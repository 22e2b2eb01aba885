package io.raftmq.broker.net;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Payload;
import io.raftmq.broker.metrics.ApiCounters;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.InboundFrame;
import io.raftmq.client.wire.OutboundFrame;
import io.raftmq.client.wire.proto.Failure;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A request that arrived as a frame of the native protocol. */
final class WireCall implements Call {
    private static final Runnable NOTHING = () -> {};

    private final InboundFrame frame;
    private final Connection connection;
    private final int size;
    private final ApiCounters counters;
    private final long arrivedNanos = System.nanoTime();
    private final AtomicBoolean answered = new AtomicBoolean();
    private final AtomicLong copied = new AtomicLong();
    private volatile @Nullable Runnable whenAnswered;
    private @Nullable Object header;
    private @Nullable Parser<?> headerParser;

    WireCall(InboundFrame frame, Connection connection, int size, ApiCounters counters) {
        this.counters = counters;
        this.frame = frame;
        this.connection = connection;
        this.size = size;
    }

    @Override
    public int apiId() {
        return frame.apiId();
    }

    @Override
    public @Nullable ApiKey<?, ?> api() {
        return frame.api();
    }

    @Override
    public Caller caller() {
        return connection;
    }

    @Override
    @SuppressWarnings("unchecked") // a parser makes messages of one type
    public <T> T header(Parser<T> parser) {
        Object known = header;
        if (known != null && headerParser == parser) {
            return (T) known;
        }
        T parsed = frame.header(parser);
        header = parsed;
        headerParser = parser;
        return parsed;
    }

    @Override
    public ByteBuf payload() {
        return frame.payload();
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean isOpen() {
        return connection.isOpen() && !answered.get();
    }

    @Override
    public void whenAnswered(Runnable release) {
        whenAnswered = release;
    }

    @Override
    public boolean mayCopy(long bytes) {
        if (!connection.responses().takeSpare(bytes)) {
            return false;
        }
        copied.addAndGet(bytes);
        if (answered.get()) {
            releaseCopied();
        }
        return true;
    }

    private void releaseCopied() {
        connection.responses().releaseSpare(copied.getAndSet(0));
    }

    @Override
    public void answer(MessageLite header, Payload payload, Runnable lost) {
        if (!answered.compareAndSet(false, true)) {
            payload.release();
            lost.run();
            return;
        }
        count(null);
        int correlation = frame.correlationId();
        boolean silent = frame.isOneWay();
        letGo();
        if (silent) {
            payload.release();
            releaseCopied();
            connection.forget(size);
        } else {
            connection.write(new Answer(apiId(), correlation, header, payload), size, this::releaseCopied, lost);
        }
    }

    @Override
    public void fail(Failure failure) {
        if (!answered.compareAndSet(false, true)) {
            return;
        }
        releaseCopied();
        // Asking another node for more credit is part of reading a large message, and no error.
        count(failure.getNeededBytes() > 0 ? null : ErrorCode.of(failure.getCode()));
        int correlation = frame.correlationId();
        boolean silent = frame.isOneWay();
        letGo();
        if (silent) {
            connection.forget(size);
        } else {
            connection.write(OutboundFrame.failure(apiId(), correlation, failure), size, NOTHING, NOTHING);
        }
    }

    @Override
    public void abandon() {
        if (answered.compareAndSet(false, true)) {
            releaseCopied();
            letGo();
            connection.forget(size);
        }
    }

    private void count(@Nullable ErrorCode error) {
        ApiKey<?, ?> api = api();
        if (api != null) {
            counters.finished(api, System.nanoTime() - arrivedNanos, error);
        }
    }

    private void letGo() {
        frame.release();
        Runnable release = whenAnswered;
        if (release != null) {
            release.run();
        }
    }

    @Override
    public String toString() {
        ApiKey<?, ?> api = api();
        return (api == null ? "api " + apiId() : api.name()) + " from " + connection;
    }
}
