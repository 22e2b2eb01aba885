package io.raftmq.broker.gateway.grpc.session;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import org.jspecify.annotations.Nullable;

/** Reports a request's bytes as they arrive, so that partly received requests count against the node's memory. */
final class ArrivalTracer extends ServerStreamTracer {
    static final ServerStreamTracer.Factory FACTORY = new ServerStreamTracer.Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new ArrivalTracer();
        }
    };

    private static final Context.Key<ArrivalTracer> KEY = Context.key("raftmq.arrival");

    private @Nullable Rpc rpc;

    /** Call it while the library starts the call. */
    static void reportTo(Rpc rpc) {
        KEY.get().rpc = rpc;
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(KEY, this);
    }

    @Override
    public void inboundWireSize(long bytes) {
        if (rpc != null) {
            rpc.arrived(bytes);
        }
    }
}
