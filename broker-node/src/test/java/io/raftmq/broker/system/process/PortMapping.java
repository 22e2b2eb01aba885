package io.raftmq.broker.system.process;

import io.raftmq.broker.fixture.Nodes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Relays a loopback port to another, as a container's published port does. */
final class PortMapping implements AutoCloseable {
    final int inner = Nodes.freePort();
    final int outer = Nodes.freePort();
    private final ServerSocket server = new ServerSocket(outer, 50, InetAddress.getLoopbackAddress());

    PortMapping() throws IOException {
        inBackground(() -> {
            while (!server.isClosed()) {
                Socket client = server.accept();
                inBackground(() -> relay(client));
            }
        });
    }

    private void relay(Socket client) throws IOException {
        try (client;
                Socket node = new Socket(InetAddress.getLoopbackAddress(), inner)) {
            client.setTcpNoDelay(true);
            node.setTcpNoDelay(true);
            inBackground(() -> {
                try (node) {
                    client.getInputStream().transferTo(node.getOutputStream());
                }
            });
            node.getInputStream().transferTo(client.getOutputStream());
        }
    }

    private interface Io {
        void run() throws IOException;
    }

    private static void inBackground(Io work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException closed) { // One side has closed the connection.
                    }
                },
                "port-mapping");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
