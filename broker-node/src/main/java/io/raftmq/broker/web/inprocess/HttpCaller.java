package io.raftmq.broker.web.inprocess;

import com.google.protobuf.Message;
import io.netty.channel.EventLoop;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.lease.LeaseClient;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An HTTP user as the lease consumer sees it. */
record HttpCaller(InProcessClients shared, InProcessClients.Identity identity, EventLoop loop, BooleanSupplier open)
        implements LeaseClient {
    /** As in 0.2.0, whose nodes may serve the same group. */
    @Override
    public String id() {
        return InProcessClients.CLIENT_ID + "-1";
    }

    @Override
    public @Nullable Principal user() {
        return identity.user();
    }

    @Override
    public boolean isOpen() {
        return open.getAsBoolean();
    }

    @Override
    public GatewayServices node() {
        return shared.node();
    }

    @Override
    public <T extends Message> CompletableFuture<Response<T>> call(Request<T> request) {
        return shared.transport(identity, loop, () -> true).call(request);
    }

    @Override
    public <T extends Message> CompletableFuture<Response<T>> poll(Request<T> request, BooleanSupplier wanted) {
        return shared.transport(identity, loop, () -> isOpen() && wanted.getAsBoolean())
                .call(request);
    }
}
