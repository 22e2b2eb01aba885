package io.raftmq.broker.web.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routes of the HTTP port. Where two patterns match, the one with a literal segment first wins. A GET route also answers
 * HEAD, and a trailing slash is ignored. Thread-safe; routes may be added while the server runs.
 */
public final class Router {
    /** Runs on a worker thread, and may block for the duration of an administrative call. */
    @FunctionalInterface
    public interface Handler {
        WebResponse handle(WebRequest request) throws Exception;
    }

    /** Starts on a worker thread, and holds none while its future is pending. */
    @FunctionalInterface
    public interface AsyncHandler {
        CompletableFuture<WebResponse> handle(WebRequest request) throws Exception;
    }

    /** Renders an error outside {@code /api}, for example as a redirect to the login page for 401. Runs on a worker thread. */
    @FunctionalInterface
    public interface ErrorPages {
        WebResponse render(WebRequest request, HttpError error);
    }

    /** The shape is the pattern without its parameters' names. Literals sort before parameters. */
    record Entry(Route route, List<String> segments, String shape, AsyncHandler handler) {
        Entry(Route route, List<String> segments, AsyncHandler handler) {
            this(route, segments, route.pattern().replaceAll("\\{[^/]*}", "\uffff"), handler);
        }

        /** The path parameters, or null if the path does not match. */
        @Nullable
        Map<String, String> match(List<String> path) {
            if (path.size() != segments.size()) {
                return null;
            }
            Map<String, String> parameters = new HashMap<>();
            for (int i = 0; i < path.size(); i++) {
                String segment = segments.get(i);
                if (segment.startsWith("{") && !path.get(i).isEmpty()) {
                    parameters.put(segment.substring(1, segment.length() - 1), path.get(i));
                } else if (!segment.equals(path.get(i))) {
                    return null;
                }
            }
            return parameters;
        }
    }

    record Match(Entry entry, Map<String, String> parameters) {}

    private volatile List<Entry> entries = List.of();
    private volatile @Nullable ErrorPages errorPages;
    private volatile boolean complete = true;

    /** While routes are still to be added, a request without a route gets a 503, which clients repeat. */
    public void setComplete(boolean complete) {
        this.complete = complete;
    }

    public boolean isComplete() {
        return complete;
    }

    public void get(String pattern, Need need, Handler handler) {
        add("GET", pattern, need, handler);
    }

    public void post(String pattern, Need need, Handler handler) {
        add("POST", pattern, need, handler);
    }

    /** Adds a route with any method, such as PUT, PATCH or DELETE. */
    public void add(String method, String pattern, Need need, Handler handler) {
        addAsync(method, pattern, need, request -> CompletableFuture.completedFuture(handler.handle(request)));
    }

    /** Adds a route that waits without a thread, such as a long poll. */
    public synchronized void addAsync(String method, String pattern, Need need, AsyncHandler handler) {
        if (method.equals("GET") && need == Need.CHANGE) {
            throw new IllegalArgumentException("GET " + pattern + " must not change anything: GET has no CSRF check");
        }
        Entry added = new Entry(new Route(method, pattern, need), split(pattern), handler);
        if (entries.stream()
                .anyMatch(old ->
                        old.route().method().equals(method) && old.shape().equals(added.shape()))) {
            throw new IllegalArgumentException(method + " " + pattern + " already has a route");
        }
        entries = Stream.concat(entries.stream(), Stream.of(added))
                .sorted(Comparator.comparing(Entry::shape))
                .toList();
    }

    /** Without this, errors outside {@code /api} are plain text. */
    public void errorPages(ErrorPages pages) {
        errorPages = pages;
    }

    /** Returns to a starting node's routes. */
    public synchronized void resetTo(List<Route> kept) {
        complete = false;
        errorPages = null;
        entries = entries.stream().filter(entry -> kept.contains(entry.route())).toList();
    }

    public List<Route> routes() {
        return entries.stream().map(Entry::route).toList();
    }

    @Nullable
    ErrorPages errorPages() {
        return errorPages;
    }

    /** @throws HttpError 400, 404, 405 or 503 */
    Match find(String method, String rawPath) {
        List<String> path = split(rawPath).stream().map(Router::decode).toList();
        boolean wasComplete = complete;
        Set<String> allowed = new TreeSet<>();
        for (Entry entry : entries) {
            Map<String, String> parameters = entry.match(path);
            if (parameters != null) {
                if (entry.route().method().equals(method.equals("HEAD") ? "GET" : method)) {
                    return new Match(entry, parameters);
                }
                allowed.add(entry.route().method());
            }
        }
        if (!wasComplete) {
            throw new HttpError(503, "NOT_READY", "the node is starting");
        }
        if (allowed.isEmpty()) {
            throw HttpError.notFound("nothing is served at this path");
        }
        String methods = String.join(", ", allowed);
        throw new HttpError(405, "METHOD_NOT_ALLOWED", "this path accepts only " + methods)
                .withHeader("Allow", methods);
    }

    private static List<String> split(String path) {
        return List.of((path.endsWith("/") ? path.substring(0, path.length() - 1) : path).split("/", -1));
    }

    private static String decode(String segment) {
        try {
            return Params.utf8(URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.ISO_8859_1));
        } catch (IllegalArgumentException e) {
            throw HttpError.badRequest("the path has an invalid percent escape; write % as %25");
        }
    }
}
