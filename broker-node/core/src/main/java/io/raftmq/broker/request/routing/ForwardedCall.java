package io.raftmq.broker.request.routing;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;
import io.raftmq.broker.access.Session;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.api.Payload;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.ForwardRequest;
import java.net.InetAddress;

/** The request inside a FORWARD. For a partition it is its own caller: the link's connection, with the original client's identity. */
final class ForwardedCall implements Call, Caller {
    private final Call outer;
    private final ApiKey<?, ?> api;
    private final ForwardRequest request;
    private final Session session;

    ForwardedCall(Call outer, ApiKey<?, ?> api, ForwardRequest request, Session session) {
        this.outer = outer;
        this.api = api;
        this.request = request;
        this.session = session;
    }

    @Override
    public ApiKey<?, ?> api() {
        return api;
    }

    @Override
    public int apiId() {
        return api.id();
    }

    @Override
    public Caller caller() {
        return api.isPassedOn() ? outer.caller() : this;
    }

    @Override
    public <T> T header(Parser<T> parser) {
        try {
            return parser.parseFrom(request.getHeader());
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedException("the forwarded header of " + api + " cannot be parsed: " + e.getMessage());
        }
    }

    @Override
    public ByteBuf payload() {
        return outer.payload();
    }

    @Override
    public int size() {
        return outer.size();
    }

    @Override
    public boolean isOpen() {
        return outer.isOpen();
    }

    @Override
    public void whenAnswered(Runnable release) {
        outer.whenAnswered(release);
    }

    @Override
    public void answer(MessageLite header, Payload payload, Runnable lost) {
        outer.answer(header, payload, lost);
    }

    @Override
    public void fail(Failure failure) {
        outer.fail(failure);
    }

    @Override
    public boolean reserve(long storedBytes) {
        boolean fits = request.getCreditBytes() == 0 || storedBytes <= request.getCreditBytes();
        if (!fits) {
            fail(Failures.noResponseMemory(storedBytes));
        }
        return fits;
    }

    @Override
    public boolean mayCopy(long bytes) {
        return outer.mayCopy(bytes);
    }

    @Override
    public void abandon() {
        outer.abandon();
    }

    @Override
    public InetAddress address() {
        return outer.caller().address();
    }

    @Override
    public String origin() {
        String address = request.getPerson().isEmpty() ? request.getAddress() : request.getPersonAddress();
        return address.isEmpty() ? outer.caller().origin() : address;
    }

    @Override
    public boolean isForwarded() {
        return true;
    }

    @Override
    public boolean takesAnswers() {
        return outer.caller().takesAnswers();
    }

    @Override
    public boolean isBehind() {
        return outer.caller().isBehind();
    }

    @Override
    public Session session() {
        return session;
    }

    @Override
    public EventExecutor loop() {
        return outer.caller().loop();
    }

    @Override
    public void later(int ms, Runnable task) {
        outer.caller().later(ms, task);
    }

    @Override
    public void nameClient(String id) {
        throw new UnsupportedOperationException("a handshake is not forwarded");
    }

    @Override
    public String clientId() {
        return request.getClientId();
    }

    @Override
    public void markFromNode() {
        throw new UnsupportedOperationException("a handshake is not forwarded");
    }

    @Override
    public boolean isFromNode() {
        return true;
    }

    @Override
    public String toString() {
        return api + " forwarded by " + outer.caller();
    }
}
