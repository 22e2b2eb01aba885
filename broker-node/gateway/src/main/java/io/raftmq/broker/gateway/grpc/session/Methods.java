package io.raftmq.broker.gateway.grpc.session;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.proto.Code;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The methods that the server answers, by their full names. Filled before the server starts. */
public final class Methods {
    public static final String MESSAGING = "apache.rocketmq.v2.MessagingService/";

    private final Map<String, Method> byName = new LinkedHashMap<>();

    /** @param stream whether the client sends any number of requests */
    record Method(boolean stream, BiFunction<Rpc, byte[], CompletableFuture<?>> handler) {}

    /** The handler runs on the connection's event loop; its result may complete on any thread. */
    public <Q> void unary(
            String name, Parser<Q> parser, BiFunction<Rpc, Q, CompletableFuture<? extends MessageLite>> handler) {
        responding(name, parser, (rpc, request) -> handler.apply(rpc, request).thenAccept(rpc::respond));
    }

    /** A method with one request, whose handler ends the call itself unless its result fails. */
    public <Q> void responding(String name, Parser<Q> parser, BiFunction<Rpc, Q, CompletableFuture<?>> handler) {
        byName.put(MESSAGING + name, new Method(false, (rpc, bytes) -> handler.apply(rpc, parse(parser, bytes))));
    }

    /** A bidirectional stream. The next request is read when the handler's result has completed, on the event loop. */
    public <Q> void stream(String name, Parser<Q> parser, BiFunction<Rpc, Q, CompletableFuture<?>> handler) {
        byName.put(MESSAGING + name, new Method(true, (rpc, bytes) -> handler.apply(rpc, parse(parser, bytes))));
    }

    public void notImplemented(String name, String why) {
        byName.put(
                MESSAGING + name,
                new Method(
                        false,
                        (rpc, bytes) -> CompletableFuture.failedFuture(
                                new StatusException(Code.NOT_IMPLEMENTED, name + ": " + why))));
    }

    public Set<String> names() {
        return Collections.unmodifiableSet(byName.keySet());
    }

    Map<String, Method> all() {
        return byName;
    }

    private static <Q> Q parse(Parser<Q> parser, byte[] bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new StatusException(Code.BAD_REQUEST, "the request cannot be parsed: " + e.getMessage());
        }
    }
}
