package io.raftmq.broker.request.audit;

import com.google.protobuf.MessageLite;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.DelegatingCall;
import io.raftmq.broker.api.Payload;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A call that reports, before its response is sent, that it took effect or may have. A refusal is not reported. */
final class AuditedCall extends DelegatingCall {
    private final Consumer<Boolean> done;
    private final AtomicBoolean ended = new AtomicBoolean();

    /** @param done is told whether the outcome is unknown */
    AuditedCall(Call call, Consumer<Boolean> done) {
        super(call);
        this.done = done;
    }

    @Override
    public void answer(MessageLite header, Payload payload, Runnable lost) {
        if (!ended.getAndSet(true)) {
            done.accept(false);
        }
        super.answer(header, payload, lost);
    }

    @Override
    public void fail(Failure failure) {
        ErrorCode code = ErrorCode.of(failure.getCode());
        if (!ended.getAndSet(true)
                && (failure.getOutcomeUnknown() || code == ErrorCode.TIMED_OUT || code == ErrorCode.INTERNAL)) {
            done.accept(true);
        }
        super.fail(failure);
    }
}
