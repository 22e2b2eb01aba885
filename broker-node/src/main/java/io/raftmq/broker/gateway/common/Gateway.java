package io.raftmq.broker.gateway.common;

import io.raftmq.client.wire.proto.ClientInfo;
import io.raftmq.meta.limit.LimitUsage;
import java.io.IOException;
import java.util.List;

/** Serves another protocol on ports of its own. */
public interface Gateway extends AutoCloseable {
    /** Accepts connections from now on. */
    void start() throws IOException;

    List<ClientInfo> clients();

    /** Open connections. */
    int connections();

    /** Adds the gateway's own limits. Called on any thread. */
    default void measure(LimitUsage usage) {}
}
