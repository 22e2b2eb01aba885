package io.raftmq.client.cli.backup;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A store below a prefix of an S3 bucket, addressed in path style. It connects to the given endpoint and to nothing else. */
public final class S3Store implements BackupStore {
    private static final Pattern LOCATION = Pattern.compile("s3://([\\w.-]+)((?:/[\\w.=-]+)*)/?");
    private static final Pattern ERROR_CODE = Pattern.compile("<Code>(\\w{1,100})</Code>");
    private static final int ATTEMPTS = 4;
    private static final int MAX_LISTING_BYTES = 8 << 20;
    private static final int MIN_BYTES_PER_SECOND = 128 << 10;

    /** Access key id, secret access key and, optionally, a session token. Asked before each request, so they can be rotated. */
    public interface Keys {
        List<String> read() throws IOException;
    }

    private final String location;
    private final String bucket;
    private final String root;
    private final String endpoint;
    private final String region;
    private final Keys keys;
    private final Duration timeout;

    /** @param timeout for connecting, and for each wait for a response */
    public S3Store(String location, String endpoint, String region, Keys keys, Duration timeout) {
        Matcher parts = LOCATION.matcher(location);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    location + " is not s3://BUCKET/PREFIX; use letters, digits and . _ = - only");
        }
        if (!endpoint.matches("https?://[^/@?#\\s]+/?")) {
            throw new IllegalArgumentException("--s3-endpoint must be https://HOST[:PORT] or http://HOST[:PORT]");
        }
        this.location = location;
        this.bucket = parts.group(1);
        this.root = parts.group(2).isEmpty() ? "" : parts.group(2).substring(1) + "/";
        this.endpoint = endpoint.endsWith("/") ? endpoint : endpoint + "/";
        this.region = region;
        this.keys = keys;
        this.timeout = timeout;
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        send("write " + key, object(key).method(HttpMethod.PUT).requestBody(content), 0, content.length, false);
    }

    @Override
    public byte @Nullable [] get(String key, int limit) throws IOException {
        return send("read " + key, object(key), limit, limit, true);
    }

    @Override
    public NavigableMap<String, Long> list(String prefix) throws IOException {
        NavigableMap<String, Long> sizes = new TreeMap<>();
        String token = "";
        do {
            Request request = client().path(bucket).query("list-type", "2").query("prefix", root + prefix);
            if (!token.isEmpty()) {
                request = request.query("continuation-token", token);
            }
            byte[] body = Objects.requireNonNull(send("list " + prefix, request, MAX_LISTING_BYTES, 0, false));
            try {
                XmlElement page = XmlElement.parse(new String(body, StandardCharsets.UTF_8));
                for (XmlElement object : page.childrenWithName("Contents")) {
                    String key = object.content("Key").substring(root.length());
                    if (!key.endsWith("/")) {
                        sizes.put(key, Long.parseLong(object.content("Size")));
                    }
                }
                token = page.content("IsTruncated").equals("true") ? page.content("NextContinuationToken") : "";
            } catch (RuntimeException e) {
                throw new IOException(
                        "cannot list " + prefix + " in " + this + ": the response is not an S3 listing", e);
            }
        } while (!token.isEmpty());
        return sizes;
    }

    @Override
    public void delete(String key) throws IOException {
        send("delete " + key, object(key).method(HttpMethod.DELETE), 0, 0, true);
    }

    @Override
    public String toString() {
        return location;
    }

    private Request object(String key) throws IOException {
        return client().path(bucket + "/" + root + key);
    }

    private Client client() throws IOException {
        List<String> parts = keys.read();
        return Client.s3()
                .region(region)
                .credentials(
                        parts.size() > 2
                                ? Credentials.of(parts.get(0), parts.get(1), parts.get(2))
                                : Credentials.of(parts.get(0), parts.get(1)))
                .baseUrlFactory((service, anyRegion) -> endpoint)
                .connectTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .readTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .retryMaxAttempts(ATTEMPTS)
                .build();
    }

    /** A socket write has no timeout, so the request runs on a thread that can be left behind. */
    private byte @Nullable [] send(String what, Request request, int limit, int bytes, boolean mayBeAbsent)
            throws IOException {
        FutureTask<Optional<byte[]>> task = new FutureTask<>(() -> exchange(request, limit, mayBeAbsent));
        Thread thread = new Thread(task, "s3-request");
        thread.setDaemon(true);
        thread.start();
        Duration deadline = timeout.multipliedBy(ATTEMPTS + 1).plusSeconds(bytes / MIN_BYTES_PER_SECOND + 2L);
        String failed = "cannot " + what + " in " + this + " at " + endpoint + ": ";
        try {
            return task.get(deadline.toMillis(), TimeUnit.MILLISECONDS).orElse(null);
        } catch (ExecutionException e) {
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            throw new IOException(
                    failed + (cause instanceof UnknownHostException ? "unknown host" : cause.getMessage()), e);
        } catch (TimeoutException e) {
            throw new IOException(failed + "no response in " + deadline.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(failed + "interrupted");
        }
    }

    private static Optional<byte[]> exchange(Request request, int limit, boolean mayBeAbsent) throws IOException {
        try (ResponseInputStream response = request.responseInputStream()) {
            if (response.statusCode() / 100 == 2) {
                return Optional.of(response.readNBytes(limit));
            }
            Matcher code = ERROR_CODE.matcher(new String(response.readNBytes(4_096), StandardCharsets.UTF_8));
            String reason = code.find() ? code.group(1) : "";
            if (mayBeAbsent && response.statusCode() == 404 && !reason.equals("NoSuchBucket")) {
                return Optional.empty();
            }
            throw new IOException(("HTTP " + response.statusCode() + " " + reason).strip());
        }
    }
}
