package io.raftmq.client.ops;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;

/** Tells whether a node that is believed dead may be alive. It needs no login and no certificate. */
public final class PortProbe {
    private static final int CONNECT_MS = 2_000;

    /** Less than the second after which a live node's Raft port closes a silent connection. */
    private static final int OPEN_MS = 800;

    private PortProbe() {}

    /**
     * Whether a connection stays open. No response is required, because a frozen node gives none and may still wake up. A proxy
     * accepts the connection before it finds its target dead, and then closes it. Blocks for up to three seconds.
     */
    public static boolean answers(String host, int port) {
        boolean connected = false;
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_MS);
            connected = true;
            socket.setSoTimeout(OPEN_MS);
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException e) {
            return connected;
        } catch (IOException refusedOrReset) {
            return false;
        }
    }
}
