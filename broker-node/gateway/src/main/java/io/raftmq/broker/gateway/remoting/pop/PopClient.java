package io.raftmq.broker.gateway.remoting.pop;

import com.google.protobuf.Message;
import io.netty.channel.EventLoop;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.lease.LeaseClient;
import io.raftmq.broker.gateway.remoting.consume.GroupReporter;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A connection and its user, as the shared lease consumer sees them. Owned by the connection's event loop. */
final class PopClient implements LeaseClient {
    private final GatewayServices node;
    private final ClientConnection connection;
    private @Nullable Principal user;

    PopClient(GatewayServices node, ClientConnection connection) {
        this.node = node;
        this.connection = connection;
    }

    /** Each request is signed, and the user's credentials may have changed. */
    void signedBy(@Nullable Principal latest) {
        user = latest;
    }

    @Override
    public String id() {
        return connection.clientId().isEmpty() ? connection.address() : GroupReporter.memberName(connection.clientId());
    }

    @Override
    public @Nullable Principal user() {
        return user;
    }

    @Override
    public boolean isOpen() {
        return connection.isOpen();
    }

    @Override
    public EventLoop loop() {
        return connection.loop();
    }

    @Override
    public GatewayServices node() {
        return node;
    }

    @Override
    public <T extends Message> CompletableFuture<Response<T>> call(Request<T> request) {
        return node.api().call(connection.caller(user, () -> true), request);
    }

    @Override
    public <T extends Message> CompletableFuture<Response<T>> poll(Request<T> request, BooleanSupplier wanted) {
        return node.api().call(connection.caller(user, () -> isOpen() && wanted.getAsBoolean()), request);
    }
}
