package io.raftmq.broker.gateway.grpc.session;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.proto.Code;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Takes one call from its headers to its handler. No request is read before the call is authenticated. Runs on the event loop. */
final class RpcListener extends ServerCall.Listener<byte[]> {
    private final Methods.Method method;
    private final ServerCall<byte[], byte[]> call;
    private final Rpc rpc;
    private byte @Nullable [] request;
    private boolean readWhenReady;

    private RpcListener(Methods.Method method, ServerCall<byte[], byte[]> call, Rpc rpc) {
        this.method = method;
        this.call = call;
        this.rpc = rpc;
    }

    static RpcListener start(Methods.Method method, ServerCall<byte[], byte[]> call, Metadata headers) {
        GrpcConnection connection = Objects.requireNonNull(call.getAttributes().get(Negotiator.CONNECTION));
        Rpc rpc = new Rpc(connection, call);
        ArrivalTracer.reportTo(rpc);
        RpcListener listener = new RpcListener(method, call, rpc);
        var unused = connection.admit(rpc, headers).whenComplete((client, thrown) -> {
            if (thrown != null) {
                rpc.fail(thrown);
            } else if (rpc.isOpen()) {
                rpc.admitted(client);
                call.request(1);
                if (method.stream() && client.isPython()) {
                    // It writes nothing for five minutes to a stream that replaces a broken one.
                    rpc.handling(true);
                    client.addTelemetry(rpc);
                }
            }
        });
        return listener;
    }

    @Override
    public void onMessage(byte[] message) {
        if (!method.stream()) {
            request = message;
            return;
        }
        var unused = handle(message).thenRun(() -> {
            rpc.releaseRequest();
            readWhenReady = true;
            onReady();
        });
    }

    /** A client that does not read its stream gets no further responses. */
    @Override
    public void onReady() {
        if (readWhenReady && rpc.isOpen() && call.isReady()) {
            readWhenReady = false;
            call.request(1);
        }
    }

    @Override
    public void onHalfClose() {
        byte[] message = request;
        request = null;
        if (method.stream()) {
            rpc.respond(List.of());
        } else if (message != null) {
            var unused = handle(message);
        } else if (rpc.isAdmitted()) {
            rpc.fail(new StatusException(Code.BAD_REQUEST, "the call has no request"));
        }
    }

    private CompletableFuture<?> handle(byte[] message) {
        if (!rpc.isOpen()) {
            return CompletableFuture.completedFuture(null);
        }
        rpc.handling(method.stream());
        CompletableFuture<?> handled;
        try {
            handled = method.handler().apply(rpc, message);
        } catch (RuntimeException e) {
            handled = CompletableFuture.failedFuture(e);
        }
        return handled.whenComplete((result, thrown) -> {
            if (thrown != null) {
                rpc.fail(thrown);
            }
        });
    }

    @Override
    public void onCancel() {
        rpc.closed(true);
    }

    @Override
    public void onComplete() {
        rpc.closed(false);
    }
}
