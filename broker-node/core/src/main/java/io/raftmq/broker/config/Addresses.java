package io.raftmq.broker.config;

import java.util.List;

/**
 * The advertised ports of the default listener, each 0 if it is the bound port, and the named listeners.
 */
public record Addresses(int clientPort, int nameServerPort, int brokerPort, List<Listener> named) {
    static final Addresses NONE = new Addresses(0, 0, 0, List.of());

    public Addresses {
        named = List.copyOf(named);
    }
}
