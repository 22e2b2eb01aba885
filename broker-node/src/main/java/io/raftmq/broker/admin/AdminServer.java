package io.raftmq.broker.admin;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Health, metrics and status over HTTP; reads only.
 *
 * <ul>
 *   <li>{@code /health/live}: 200 while the process runs
 *   <li>{@code /health/ready}: 200 when the node serves, else 503 and the reasons, one a line; quarantined replicas
 *       and unrepaired corruption too
 *   <li>{@code /metrics}: for Prometheus
 *   <li>{@code /status}: JSON, see {@link StatusJson}
 * </ul>
 *
 * Health is answered from the beginning, the rest from {@link #show} on: a node may wait long for the others of a new cluster,
 * and who looks after processes must not take it for dead.
 */
public final class AdminServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final int THREADS = 2;
    private static final int MAX_WAITING = 64;
    private static final String PLAIN = "text/plain; charset=utf-8";

    static {
        // Else the JDK's server waits for ever, with one of the few threads, for the rest of a request or for who does
        // not take its answer.
        boundSeconds("sun.net.httpserver.maxReqTime", 2);
        boundSeconds("sun.net.httpserver.maxRspTime", 10);
    }

    /** What is answered to a request. */
    private record Page(int status, String type, String text) {}

    private final HttpServer http;
    private final ThreadPoolExecutor threads;
    private final Supplier<String> waitsFor;
    private volatile @Nullable NodeView node;
    private volatile @Nullable NodeMetrics metrics;

    /**
     * Listens from now on.
     *
     * @param port 0 takes a free one
     * @param waitsFor why the node is not ready while there is nothing of it to show
     * @throws IOException if the port cannot be bound
     */
    public AdminServer(String host, int port, Supplier<String> waitsFor) throws IOException {
        try {
            http = HttpServer.create(new InetSocketAddress(host, port), MAX_WAITING);
        } catch (IOException e) {
            throw new IOException("cannot listen on " + host + ":" + port + " (http.port): " + e.getMessage(), e);
        }
        this.waitsFor = waitsFor;
        threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                new DefaultThreadFactory("admin-http", true));
        http.setExecutor(threads);
        on("/health/live", PLAIN, () -> "live\n");
        on("/health/ready", this::ready);
        http.start();
    }

    /** Tells of the node from now on; to be closed before anything of it is. */
    public void show(NodeView shown) {
        NodeMetrics measured = new NodeMetrics(shown);
        metrics = measured;
        on("/metrics", "text/plain; version=0.0.4; charset=utf-8", measured::scrape);
        on("/status", "application/json", () -> StatusJson.of(shown));
        node = shown;
    }

    private static void boundSeconds(String property, int seconds) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, Integer.toString(seconds));
        }
    }

    /** The port it listens on. */
    public int port() {
        return http.getAddress().getPort();
    }

    /** May be called again. */
    @Override
    public void close() {
        http.stop(0);
        threads.shutdownNow();
        NodeMetrics measured = metrics;
        if (measured != null) {
            measured.close();
        }
    }

    private void on(String path, String type, Supplier<String> text) {
        on(path, () -> new Page(HttpURLConnection.HTTP_OK, type, text.get()));
    }

    private void on(String path, Supplier<Page> page) {
        http.createContext(path, exchange -> answer(exchange, page));
    }

    /** Quarantined replicas, and those beyond the limit, are told and make no node unready: it serves its others. */
    private Page ready() {
        NodeView shown = node;
        List<String> reasons = shown == null ? List.of(waitsFor.get()) : shown.notReadyBecause();
        int status = reasons.isEmpty() ? HttpURLConnection.HTTP_OK : HttpURLConnection.HTTP_UNAVAILABLE;
        StringBuilder lines = new StringBuilder(reasons.isEmpty() ? "ready" : String.join("\n", reasons));
        if (shown != null) {
            shown.host()
                    .replicaLimit()
                    .problem()
                    .ifPresent(why -> lines.append("\nover capacity: ").append(why));
            shown.host()
                    .quarantined()
                    .forEach((id, why) -> lines.append("\nquarantined ")
                            .append(id)
                            .append(": ")
                            .append(why));
            shown.host()
                    .keptForSafety()
                    .forEach(id -> lines.append("\nnot erased ")
                            .append(id)
                            .append(": this replica has committed entries that the partition's leader lacks"));
            CorruptionLines.of(shown.store().scrubber(), shown.meta().image())
                    .forEach(line -> lines.append('\n').append(line));
        }
        return new Page(status, PLAIN, lines.append('\n').toString());
    }

    private static void answer(HttpExchange exchange, Supplier<Page> asked) throws IOException {
        try (exchange) {
            if (!exchange.getRequestMethod().equals("GET")) {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_BAD_METHOD, -1);
                return;
            }
            Page page = made(exchange, asked);
            byte[] bytes = page.text().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", page.type());
            exchange.sendResponseHeaders(page.status(), bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private static Page made(HttpExchange exchange, Supplier<Page> asked) {
        try {
            return asked.get();
        } catch (RuntimeException e) {
            LOG.error("http {}: unexpected error", exchange.getRequestURI(), e);
            return new Page(HttpURLConnection.HTTP_INTERNAL_ERROR, PLAIN, "internal error; see the node's log\n");
        }
    }
}
