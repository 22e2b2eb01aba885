package io.raftmq.broker.request;

import com.google.protobuf.MessageLite;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.DelegatingCall;
import io.raftmq.broker.api.Payload;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.MetadataResponse;

/** A request that came through a named listener: its response names that listener's addresses. */
final class ListenerCall extends DelegatingCall {
    private final ListenerAnswers answers;

    ListenerCall(Call call, ListenerAnswers answers) {
        super(call);
        this.answers = answers;
    }

    @Override
    public void answer(MessageLite header, Payload payload, Runnable lost) {
        super.answer(header instanceof MetadataResponse metadata ? answers.metadata(metadata) : header, payload, lost);
    }

    @Override
    public void fail(Failure failure) {
        super.fail(answers.failure(failure));
    }
}
