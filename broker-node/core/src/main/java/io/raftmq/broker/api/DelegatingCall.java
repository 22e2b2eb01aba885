package io.raftmq.broker.api;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.Failure;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Passes everything to another call. Subclasses observe or change the response. */
public abstract class DelegatingCall implements Call {
    private final Call call;

    protected DelegatingCall(Call call) {
        this.call = call;
    }

    @Override
    public void answer(MessageLite header, Payload payload, Runnable lost) {
        call.answer(header, payload, lost);
    }

    @Override
    public void convertAnswer(UnaryOperator<MessageLite> conversion) {
        call.convertAnswer(conversion);
    }

    @Override
    public void fail(Failure failure) {
        call.fail(failure);
    }

    @Override
    public @Nullable ApiKey<?, ?> api() {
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
    public int payloadBytes() {
        return call.payloadBytes();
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
    public boolean reserve(long storedBytes) {
        return call.reserve(storedBytes);
    }

    @Override
    public boolean mayCopy(long bytes) {
        return call.mayCopy(bytes);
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
