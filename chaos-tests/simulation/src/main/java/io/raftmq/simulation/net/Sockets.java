package io.raftmq.simulation.net;

import io.raftmq.simulation.scheduler.Jdk;
import io.raftmq.simulation.scheduler.Replaces;
import io.raftmq.simulation.scheduler.Scheduler;
import io.raftmq.simulation.scheduler.Task;
import java.io.FileDescriptor;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the JDK's native calls that open and close TCP connections. The kernel's TCP has timers on real time, so connections are in
 * memory. A real socket that is never connected supplies the file descriptor and stores the options.
 */
public final class Sockets {
    private static final String NET = "sun/nio/ch/Net";
    private static final String DISPATCHER = "sun/nio/ch/UnixDispatcher";
    private static final int SHUT_RD = 0;
    private static final int SHUT_WR = 1;

    /** In order of creation, since the numbers of file descriptors differ between runs. */
    private static final Map<Integer, Endpoint> OPEN = new LinkedHashMap<>();

    private static final Ports PORTS = new Ports();

    private Sockets() {}

    public static void linksChanged() {
        OPEN.values().forEach(Endpoint::changed);
    }

    /** Null if the socket or the calling thread is not simulated. */
    static @Nullable Endpoint endpoint(int descriptor) {
        return Scheduler.current() == null ? null : OPEN.get(descriptor);
    }

    static @Nullable Endpoint endpoint(FileDescriptor descriptor) {
        return endpoint(Jdk.number(descriptor));
    }

    @Replaces(NET)
    public static int socket0(boolean ipv6, boolean stream, boolean reuse, boolean fastLoopback) throws IOException {
        int descriptor = (int) Jdk.callNative("Net", "socket0", ipv6, stream, reuse, fastLoopback);
        Task task = Scheduler.current();
        if (task != null) {
            OPEN.remove(descriptor); // a leaked socket that the JDK's cleaner has closed
            if (stream) {
                OPEN.put(descriptor, new Endpoint(task.machine));
            }
        }
        return descriptor;
    }

    @Replaces(NET)
    public static void bind0(FileDescriptor socket, boolean ipv6, boolean exclusive, InetAddress host, int port)
            throws IOException {
        Endpoint endpoint = endpoint(socket);
        if (endpoint == null) {
            Jdk.callNative("Net", "bind0", socket, ipv6, exclusive, host, port);
        } else {
            PORTS.bind(endpoint, InetAddress.getByAddress(host.getAddress()), port);
        }
    }

    @Replaces(NET)
    public static void listen(FileDescriptor socket, int backlog) throws IOException {
        Endpoint endpoint = endpoint(socket);
        if (endpoint == null) {
            Jdk.callNative("Net", "listen", socket, backlog);
        } else {
            endpoint.listening = true;
        }
    }

    @Replaces(NET)
    public static int connect0(boolean ipv6, FileDescriptor socket, InetAddress named, int port) throws IOException {
        Endpoint endpoint = endpoint(socket);
        if (endpoint == null) {
            return (int) Jdk.callNative("Net", "connect0", ipv6, socket, named, port);
        }
        InetAddress host = InetAddress.getByAddress(named.getAddress());
        if (!Ports.isLocal(host)) {
            throw new SocketException("Network is unreachable");
        }
        Endpoint listener = PORTS.find(host, port);
        if (listener == null || !listener.listening || endpoint.machine.blockedPorts.getOrDefault(port, false)) {
            throw new ConnectException("Connection refused");
        }
        if (endpoint.address.getAddress().isAnyLocalAddress()) {
            boolean loopback4 = host.isLoopbackAddress() && !(host instanceof Inet6Address);
            PORTS.release(endpoint);
            PORTS.bind(endpoint, loopback4 ? InetAddress.getByName("127.0.0.1") : host, endpoint.address.getPort());
        }
        endpoint.connect(listener, new InetSocketAddress(host, port));
        return 1;
    }

    @Replaces(NET)
    public static int accept(FileDescriptor socket, FileDescriptor accepted, InetSocketAddress[] remote)
            throws IOException {
        Endpoint listener = endpoint(socket);
        if (listener == null) {
            return (int) Jdk.callNative("Net", "accept", socket, accepted, remote);
        }
        Endpoint endpoint = listener.backlog.poll();
        if (endpoint == null) {
            return Endpoint.WOULD_BLOCK;
        }
        int descriptor = socket0(true, true, false, false);
        OPEN.put(descriptor, endpoint);
        Jdk.setNumber(accepted, descriptor);
        remote[0] = endpoint.peer().address;
        return 1;
    }

    @Replaces(NET)
    public static int localPort(FileDescriptor socket) throws IOException {
        Endpoint endpoint = endpoint(socket);
        return endpoint == null ? (int) Jdk.callNative("Net", "localPort", socket) : endpoint.address.getPort();
    }

    @Replaces(NET)
    public static InetAddress localInetAddress(FileDescriptor socket) throws IOException {
        Endpoint endpoint = endpoint(socket);
        return endpoint == null
                ? (InetAddress) Jdk.callNative("Net", "localInetAddress", socket)
                : endpoint.address.getAddress();
    }

    @Replaces(NET)
    public static void shutdown(FileDescriptor socket, int how) throws IOException {
        Endpoint endpoint = endpoint(socket);
        if (endpoint == null) {
            Jdk.callNative("Net", "shutdown", socket, how);
        } else {
            endpoint.shutdown(how != SHUT_WR, how != SHUT_RD);
        }
    }

    /** The first step of closing a socket on which another thread waits. */
    @Replaces(DISPATCHER)
    public static void preClose0(FileDescriptor socket) throws IOException {
        Endpoint endpoint = endpoint(socket);
        if (endpoint == null) {
            Jdk.callNative("UnixDispatcher", "preClose0", socket);
        } else {
            PORTS.release(endpoint);
            endpoint.close();
        }
    }

    @Replaces(DISPATCHER)
    public static void close0(FileDescriptor socket) throws IOException {
        if (endpoint(socket) != null) {
            preClose0(socket);
            OPEN.remove(Jdk.number(socket));
        }
        Jdk.callNative("UnixDispatcher", "close0", socket);
    }
}
