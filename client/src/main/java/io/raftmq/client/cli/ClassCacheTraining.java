package io.raftmq.client.cli;

import io.raftmq.client.wire.text.Terminal;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Loads the classes that short commands use, so that the start script can archive them for class data sharing. It contacts no
 * cluster: its only connection is to a loopback port of its own, which never responds.
 */
public final class ClassCacheTraining {
    private ClassCacheTraining() {}

    public static void main(String[] args) throws IOException {
        OutputStream nowhere = OutputStream.nullOutputStream();
        var unused = Terminal.ofThisProcess();
        RaftMqCli.run(nowhere, nowhere, "--help");
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            Thread closer = new Thread(() -> closeAll(silent), "training");
            closer.setDaemon(true);
            closer.start();
            String address = "127.0.0.1:" + silent.getLocalPort();
            RaftMqCli.run(nowhere, nowhere, "-b", address, "--timeout", "1s", "--json", "topic", "list");
            RaftMqCli.run(nowhere, nowhere, "-b", address, "--timeout", "100ms", "produce", "training", "body");
        }
        System.exit(0);
    }

    /** Ends each connection after its first byte, so that the client does not wait for a response. */
    private static void closeAll(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                var unused = client.getInputStream().read();
            } catch (IOException e) {
                // The client has gone, or the training has ended.
            }
        }
    }
}
