package io.raftmq.chaos.tier;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A TCP relay in front of an S3 server on loopback, which injects the store's faults. */
final class StoreRelay implements AutoCloseable {
    enum Mode {
        UP,
        /** A request's connection is closed. */
        DOWN,
        /** Requests take effect, but their responses wait. */
        HUNG,
        /** Only the responses to uploads wait. */
        UPLOADS_HUNG
    }

    private final ServerSocket listener = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<String> heldUploads = ConcurrentHashMap.newKeySet();
    private volatile Mode mode = Mode.UP;

    StoreRelay(int serverPort) throws IOException {
        var unused = threads.submit(() -> {
            while (true) { // until the listener is closed
                new Connection(listener.accept(), new Socket(InetAddress.getLoopbackAddress(), serverPort)).start();
            }
        });
    }

    String endpoint() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    synchronized void set(Mode next) {
        mode = next;
        heldUploads.clear();
        notifyAll();
    }

    /** The paths of the uploads that the server has completed in this mode, and whose senders do not know it. */
    Set<String> heldUploads() {
        return Set.copyOf(heldUploads);
    }

    private synchronized void holdResponse(String uploadPath) throws InterruptedException {
        while (mode == Mode.HUNG || (mode == Mode.UPLOADS_HUNG && uploadPath != null)) {
            if (uploadPath != null) {
                heldUploads.add(uploadPath);
            }
            wait();
        }
    }

    private final class Connection {
        private final Socket client;
        private final Socket server;
        private volatile boolean responded = true;
        private volatile String uploadPath;

        Connection(Socket client, Socket server) {
            this.client = client;
            this.server = server;
        }

        /** A failure in either direction closes both sockets, which is how the peers learn of it. */
        void start() {
            var unusedRequests = threads.submit(() -> copy(client, server));
            var unusedResponses = threads.submit(() -> copy(server, client));
        }

        private Void copy(Socket from, Socket to) throws IOException, InterruptedException {
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                byte[] buffer = new byte[64 << 10];
                for (int read; (read = from.getInputStream().read(buffer)) > 0 && mode != Mode.DOWN; ) {
                    if (from == server) {
                        holdResponse(uploadPath);
                        responded = true;
                    } else if (responded) {
                        responded = false;
                        String request = new String(buffer, 0, read, ISO_8859_1);
                        uploadPath = request.startsWith("PUT ") ? request.split(" ", 3)[1] : null;
                    }
                    to.getOutputStream().write(buffer, 0, read);
                }
            }
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
