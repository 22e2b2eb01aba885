package io.raftmq.broker.request;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Payload;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.MetadataResponse;
import org.jspecify.annotations.Nullable;

/** A request that came through a named listener: its response names that listener's addresses. */
final class ListenerCall implements Call {
    private final Call call;
    private final ListenerAnswers answers;

    ListenerCall(Call call, ListenerAnswers answers) {
        this.call = call;
        this.answers = answers;
    }

    @Override
    public void answer(MessageLite header, Payload payload, Runnable lost) {
        call.answer(header instanceof MetadataResponse metadata ? answers.metadata(metadata) : header, payload, lost);
    }

    @Override
    public void fail(Failure failure) {
        call.fail(answers.failure(failure));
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
    public void abandon() {
        call.abandon();
    }

    @Override
    public String toString() {
        return call.toString();
    }
}
