package io.raftmq.client.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP server on loopback that gives scripted responses, and then the status 503. */
final class MockServer implements AutoCloseable {
    record Seen(String line, Headers headers, String body) {}

    final List<Seen> requests = new CopyOnWriteArrayList<>();
    private final Queue<HttpHandler> script = new ConcurrentLinkedQueue<>();
    private final HttpServer server;

    MockServer() {
        try {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", exchange -> {
            requests.add(new Seen(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                    exchange.getRequestHeaders(),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            HttpHandler next = script.poll();
            if (next == null) {
                respond(exchange, 503, "");
            } else {
                next.handle(exchange);
            }
        });
        server.start();
    }

    MockServer then(HttpHandler handler) {
        script.add(handler);
        return this;
    }

    MockServer then(int status, String body) {
        return then(exchange -> respond(exchange, status, body));
    }

    InetSocketAddress address() {
        return server.getAddress();
    }

    String url() {
        return "http://127.0.0.1:" + address().getPort();
    }

    String header(int request, String name) {
        return requests.get(request).headers().getFirst(name);
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
        if (!body.isEmpty()) {
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
