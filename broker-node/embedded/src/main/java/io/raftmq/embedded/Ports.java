package io.raftmq.embedded;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The ports of one node, by setting. Each is reserved by a socket that is bound but does not listen: connections are
 * refused, and the system does not hand the port to anyone who asks for a free one. Not thread-safe.
 */
final class Ports {
    static final String HOST = "127.0.0.1";
    static final String CLIENT = "client.port";
    static final String RAFT = "raft.port";
    static final String HTTP = "http.port";
    static final String NAME_SERVER = "rocketmq.namesrv.port";
    static final String ROCKETMQ_BROKER = "rocketmq.broker.port";
    static final String GRPC = "grpc.port";

    /** Linux lets a server listen on a reserved port. Elsewhere the reservation must end before the node starts. */
    private static final boolean CAN_SHARE = "Linux".equals(System.getProperty("os.name"));

    private final Map<String, Integer> numbers = new TreeMap<>();
    private final List<Socket> reservations = new ArrayList<>();

    /** Reserves a port for a setting; 0 picks a free one. */
    @SuppressWarnings("AddressSelection") // HOST is an IP address
    void reserve(String setting, int port) throws IOException {
        Socket socket = new Socket();
        reservations.add(socket);
        socket.setReuseAddress(true);
        try {
            socket.bind(new InetSocketAddress(HOST, port));
        } catch (BindException e) {
            throw new BindException("cannot bind " + HOST + ":" + port + " (" + setting + "): " + e.getMessage());
        }
        numbers.put(setting, socket.getLocalPort());
    }

    Map<String, Integer> numbers() {
        return numbers;
    }

    int get(String setting) {
        return Objects.requireNonNull(numbers.get(setting));
    }

    void beforeStart() {
        if (!CAN_SHARE) {
            release();
        }
    }

    void afterStop() {
        if (reservations.isEmpty()) {
            try {
                for (Map.Entry<String, Integer> port : Map.copyOf(numbers).entrySet()) {
                    reserve(port.getKey(), port.getValue());
                }
            } catch (IOException ignored) {
                // The next start reports the port if it is still in use.
            }
        }
    }

    void release() {
        for (Socket socket : reservations) {
            try {
                socket.close();
            } catch (IOException ignored) {
                // It was never connected, so nothing is lost.
            }
        }
        reservations.clear();
    }
}
