package io.raftmq.broker.net;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Caller;
import java.net.InetAddress;

/** Takes every request that arrives. */
@FunctionalInterface
public interface RequestHandler {
    /**
     * Takes one request, on its connection's event loop: must not block. It answers the call now or later, exactly once,
     * from any thread; until then the call holds the request's bytes.
     */
    void handle(Call call);

    /** Called once for each connection, before its first request. */
    default void opened(Caller connection) {}

    /** Whether a node of the cluster may call from there: some connections are kept for those. */
    default boolean isNode(InetAddress address) {
        return false;
    }

    /** Whether a connection is a stranger's where all must log in. Asked on its event loop. */
    default boolean isStranger(Caller connection) {
        return false;
    }
}
