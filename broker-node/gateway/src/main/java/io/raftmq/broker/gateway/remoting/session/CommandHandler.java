package io.raftmq.broker.gateway.remoting.session;

import io.raftmq.broker.gateway.remoting.codec.Command;
import java.util.concurrent.CompletableFuture;

/** Serves the requests of one code. */
@FunctionalInterface
public interface CommandHandler {
    /**
     * Runs on the connection's event loop and must not block. It checks the permissions that {@link Exchange#call} does not.
     * A {@link RefusedException} or {@link CallFailedException}, thrown or in the result, becomes an error response.
     */
    CompletableFuture<Command> handle(Exchange exchange);
}
