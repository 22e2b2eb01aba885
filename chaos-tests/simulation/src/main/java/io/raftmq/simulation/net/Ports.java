package io.raftmq.simulation.net;

import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The simulation's TCP ports. They are independent of the real ones, and all hosts share them. */
final class Ports {
    private static final int FIRST_EPHEMERAL = 32_768;
    private static final int EPHEMERAL_COUNT = 28_000;

    private final Map<Integer, List<Endpoint>> bound = new HashMap<>();
    private int nextEphemeral;

    static boolean isLocal(InetAddress host) throws SocketException {
        return host.isLoopbackAddress() || host.isAnyLocalAddress() || NetworkInterface.getByInetAddress(host) != null;
    }

    void bind(Endpoint endpoint, InetAddress host, int wanted) throws SocketException {
        if (!isLocal(host)) {
            throw new BindException("Cannot assign requested address");
        }
        int port = wanted == 0 ? freePort() : wanted;
        if (find(host, port) != null) {
            throw new BindException("Address already in use");
        }
        endpoint.address = new InetSocketAddress(host, port);
        bound.computeIfAbsent(port, key -> new ArrayList<>()).add(endpoint);
    }

    @Nullable
    Endpoint find(InetAddress host, int port) {
        for (Endpoint endpoint : bound.getOrDefault(port, List.of())) {
            InetAddress own = endpoint.address.getAddress();
            if (own.equals(host) || own.isAnyLocalAddress() || host.isAnyLocalAddress()) {
                return endpoint;
            }
        }
        return null;
    }

    void release(Endpoint endpoint) {
        List<Endpoint> users = bound.get(endpoint.address.getPort());
        if (users != null && users.remove(endpoint) && users.isEmpty()) {
            bound.remove(endpoint.address.getPort());
        }
    }

    private int freePort() throws BindException {
        for (int i = 0; i < EPHEMERAL_COUNT; i++) {
            int port = FIRST_EPHEMERAL + nextEphemeral++ % EPHEMERAL_COUNT;
            if (!bound.containsKey(port)) {
                return port;
            }
        }
        throw new BindException("All ephemeral ports are in use");
    }
}
