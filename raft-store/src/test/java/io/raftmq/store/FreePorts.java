package io.raftmq.store;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports nobody listens on, never the same twice. They lie below the range from which the system itself takes ports, so that
 * no outgoing connection, such as a peer's attempt to reach a node that is down, gets one before its node is back.
 */
public final class FreePorts {
    private static final int COUNT = 5_000;
    /** The two test JVMs that run at once have separate ranges. */
    private static final int FIRST = 10_000 + COUNT * (Integer.getInteger("test.fork", 0) % 2);

    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 31 % COUNT));

    private FreePorts() {}

    public static int next() {
        for (int tries = 0; tries < COUNT; tries++) {
            int port = FIRST + NEXT.getAndIncrement() % COUNT;
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException inUse) {
                // The next one may be free.
            }
        }
        throw new AssertionError("no port is free from " + FIRST + " on");
    }
}
