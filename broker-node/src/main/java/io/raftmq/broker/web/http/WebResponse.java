package io.raftmq.broker.web.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/** A complete response. The server adds the security headers, and {@code Cache-Control: no-store} unless it is set. Immutable. */
public final class WebResponse {
    private static final int MIN_GZIP_BYTES = 1_024;

    private final int status;
    private final Map<String, String> headers;
    private final byte[] body;

    private WebResponse(int status, Map<String, String> headers, byte[] body) {
        this.status = status;
        this.headers = headers;
        this.body = body;
    }

    /** A 200 response. The array is not copied. */
    public static WebResponse of(String contentType, byte[] body) {
        return new WebResponse(200, Map.of("Content-Type", contentType), body);
    }

    public static WebResponse of(String contentType, String body) {
        return of(contentType, body.getBytes(StandardCharsets.UTF_8));
    }

    public static WebResponse text(String text) {
        return of("text/plain; charset=utf-8", text);
    }

    public static WebResponse html(String html) {
        return of("text/html; charset=utf-8", html);
    }

    /** Serializes a Jackson tree, or maps, lists and records of plain values. */
    public static WebResponse json(Object value) {
        try {
            return of("application/json", JsonBytes.of(value));
        } catch (IOException e) {
            throw new IllegalStateException("cannot serialize " + value.getClass(), e);
        }
    }

    public static WebResponse noContent() {
        return new WebResponse(204, Map.of(), new byte[0]);
    }

    /** A 303 to a path on this server. Any other target leads to {@code /}, so it may come from the request. */
    public static WebResponse redirect(String path) {
        boolean local = path.startsWith("/")
                && !path.startsWith("//")
                && path.chars().allMatch(c -> c > ' ' && c < 127 && c != '\\');
        return noContent().withStatus(303).withHeader("Location", local ? path : "/");
    }

    /** An attachment that a browser saves and never renders. Unusual characters of the name become underscores. */
    public static WebResponse download(String fileName, byte[] content) {
        return of("application/octet-stream", content)
                .withHeader(
                        "Content-Disposition",
                        "attachment; filename=\"" + fileName.replaceAll("[^A-Za-z0-9._-]", "_") + "\"");
    }

    public WebResponse withStatus(int code) {
        return new WebResponse(code, headers, body);
    }

    /** Sets a header. Characters other than printable ASCII are percent-encoded, so a value cannot end the header. */
    public WebResponse withHeader(String name, String value) {
        StringBuilder safe = new StringBuilder();
        for (byte b : value.strip().getBytes(StandardCharsets.UTF_8)) {
            safe.append(b >= ' ' && b < 127 ? String.valueOf((char) b) : String.format("%%%02X", b & 0xff));
        }
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, safe.toString());
        return new WebResponse(status, Collections.unmodifiableMap(more), body);
    }

    public int status() {
        return status;
    }

    public Map<String, String> headers() {
        return headers;
    }

    /** Not a copy. */
    public byte[] body() {
        return body;
    }

    boolean isCompressible() {
        String type = headers.getOrDefault("Content-Type", "");
        return body.length >= MIN_GZIP_BYTES
                && !headers.containsKey("Content-Encoding")
                && (type.startsWith("text/")
                        || type.contains("json")
                        || type.contains("javascript")
                        || type.contains("svg"));
    }

    WebResponse gzipped() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(Math.min(body.length / 4, 1 << 20));
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new WebResponse(status, headers, bytes.toByteArray())
                .withHeader("Content-Encoding", "gzip")
                .withHeader("Vary", "Accept-Encoding");
    }
}
