package io.raftmq.broker.audit;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Payload;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call that reports, before its response is sent, that it took effect or may have. A refusal is not reported. */
final class AuditedCall implements Call {
    private final Call call;
    private final Consumer<Boolean> done;
    private final AtomicBoolean ended = new AtomicBoolean();

    /** @param done is told whether the outcome is unknown */
    AuditedCall(Call call, Consumer<Boolean> done) {
        this.call = call;
        this.done = done;
    }

    @Override
    public void answer(MessageLite header, Payload payload, Runnable lost) {
        if (!ended.getAndSet(true)) {
            done.accept(false);
        }
        call.answer(header, payload, lost);
    }

    @Override
    public void fail(Failure failure) {
        ErrorCode code = ErrorCode.of(failure.getCode());
        if (!ended.getAndSet(true)
                && (failure.getOutcomeUnknown() || code == ErrorCode.TIMED_OUT || code == ErrorCode.INTERNAL)) {
            done.accept(true);
        }
        call.fail(failure);
    }

    @Override
    public void abandon() {
        call.abandon();
    }

    @Override
    public @Nullable ApiKey api() {
        return call.api();
    }

    @Override
    public int apiId() {
        return call.apiId();
    }

    @Override
    public Caller caller() {
        return call.caller();
    }

    @Override
    public <T> T header(Parser<T> parser) {
        return call.header(parser);
    }

    @Override
    public ByteBuf payload() {
        return call.payload();
    }

    @Override
    public int size() {
        return call.size();
    }

    @Override
    public boolean isOpen() {
        return call.isOpen();
    }

    @Override
    public void whenAnswered(Runnable release) {
        call.whenAnswered(release);
    }

    @Override
    public String toString() {
        return call.toString();
    }
}
