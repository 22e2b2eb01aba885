package io.raftmq.client.objectstore;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A store below a prefix of an S3 bucket. Each attempt of a request is signed again, and includes reading the response. */
public final class S3Store implements ObjectStore {
    private static final int MAX_LISTING_BYTES = 8 << 20;
    private static final Set<String> EXPIRED = Set.of("ExpiredToken", "TokenRefreshRequired", "SecurityTokenExpired");
    private static final long REFRESH_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Signed(String method, URI uri, Map<String, String> headers, ByteBuffer body) {}

    private final S3Address address;
    private final String region;
    private final KeySource keys;
    private final Http http;
    private final Retries retries;
    private final AtomicLong nextRefreshNanos = new AtomicLong(System.nanoTime());

    /** @param timeout of each attempt, and for how long a request is retried */
    public S3Store(S3Address address, String region, KeySource keys, Duration timeout) {
        this(address, region, keys, new Http(timeout, ProxySelector.getDefault()), new Retries(timeout));
    }

    S3Store(S3Address address, String region, KeySource keys, Http http, Retries retries) {
        this.address = address;
        this.region = region;
        this.keys = keys;
        this.http = http;
        this.retries = retries;
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        String checksum = md5(content);
        retried(
                "write " + key,
                () -> send(
                                address.path(key),
                                request -> request.method(HttpMethod.PUT)
                                        .header("Content-MD5", checksum)
                                        .requestBody(content),
                                0)
                        .requireOk());
    }

    @Override
    public byte @Nullable [] get(String key, long offset, int limit) throws IOException {
        String range = "bytes=" + offset + "-" + (offset + Math.max(1, limit) - 1);
        return retried("read " + key, () -> {
                    Http.Response response = send(address.path(key), request -> request.header("Range", range), limit);
                    if (response.status() == 416) {
                        return Optional.of(new byte[0]);
                    } else if (offset > 0 && response.status() == 200) {
                        throw new IOException("the server ignored the range " + range);
                    }
                    return isAbsent(response)
                            ? Optional.<byte[]>empty()
                            : Optional.of(response.requireOk().body());
                })
                .orElse(null);
    }

    @Override
    public NavigableMap<String, Long> list(String prefix) throws IOException {
        NavigableMap<String, Long> sizes = new TreeMap<>();
        String token = "";
        do {
            String after = token;
            token = retried("list " + prefix, () -> page(prefix, after, sizes));
        } while (!token.isEmpty());
        return sizes;
    }

    @Override
    public void delete(String key) throws IOException {
        retried("delete " + key, () -> {
            Http.Response response = send(address.path(key), request -> request.method(HttpMethod.DELETE), 0);
            return isAbsent(response) ? response : response.requireOk();
        });
    }

    @Override
    public String toString() {
        return address.location();
    }

    /** Returns the token of the next page; empty after the last. */
    private String page(String prefix, String token, Map<String, Long> sizes) throws IOException {
        UnaryOperator<Request> query =
                request -> (token.isEmpty() ? request : request.query("continuation-token", token))
                        .query("list-type", "2")
                        .query("prefix", address.root() + prefix);
        String text =
                send(address.bucketPath(), query, MAX_LISTING_BYTES).requireOk().text();
        try {
            XmlElement page = XmlElement.parse(text);
            for (XmlElement object : page.childrenWithName("Contents")) {
                String key = object.content("Key").substring(address.root().length());
                if (!key.endsWith("/")) {
                    sizes.put(key, Long.parseLong(object.content("Size")));
                }
            }
            return page.content("IsTruncated").equals("true") ? page.content("NextContinuationToken") : "";
        } catch (RuntimeException e) {
            // S3 may report an error after it has sent the status 200.
            throw new TransientException("the response is not an S3 listing", e);
        }
    }

    /** Not every S3 server checks a body against the SHA-256 in its signature. */
    private static String md5(byte[] content) throws IOException {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("this JVM does not provide MD5, which S3 uses as a checksum", e);
        }
    }

    private static boolean isAbsent(Http.Response response) {
        return response.status() == 404 && !response.code().equals("NoSuchBucket");
    }

    private <T> T retried(String what, Retries.Attempt<T> attempt) throws IOException {
        try {
            return retries.run(attempt);
        } catch (IOException e) {
            throw new IOException(
                    "cannot " + what + " in " + this + " at " + address.server() + ": " + e.getMessage(), e);
        }
    }

    private Http.Response send(String path, UnaryOperator<Request> details, int limit) throws IOException {
        AccessKeys used = keys.read();
        Signed signed = sign(used, path, details);
        Http.Response response = http.send(
                signed.method(), signed.uri(), signed.headers(), signed.body().array(), limit);
        if (EXPIRED.contains(response.code()) && !keys.refresh().equals(used)) {
            throw new TransientException("the credentials have expired", null);
        } else if (response.status() == 403 && !keysAfterRefusal().equals(used)) {
            throw new TransientException(("HTTP 403 " + response.code()).strip(), null);
        }
        return response;
    }

    /** Stores have no common code for revoked keys. A missing permission must not run the source for every request. */
    private AccessKeys keysAfterRefusal() throws IOException {
        long now = System.nanoTime();
        long next = nextRefreshNanos.get();
        return now - next >= 0 && nextRefreshNanos.compareAndSet(next, now + REFRESH_PAUSE_NANOS)
                ? keys.refresh()
                : keys.read();
    }

    /** The library only signs: its HTTP client here captures the request. */
    private Signed sign(AccessKeys with, String path, UnaryOperator<Request> details) throws IOException {
        String server = address.currentServer();
        List<Signed> captured = new ArrayList<>();
        Client client = Client.s3()
                .region(region)
                .credentials(
                        with.token().isEmpty()
                                ? Credentials.of(with.id(), with.secret())
                                : Credentials.of(with.id(), with.secret(), with.token()))
                .baseUrlFactory((service, anyRegion) -> server)
                .httpClient((url, method, headers, body, connectMs, readMs) -> {
                    Map<String, String> own = new HashMap<>(headers);
                    own.keySet().removeIf(name -> name.matches("(?i)host|content-length")); // the JDK sets these
                    captured.add(new Signed(
                            method,
                            URI.create(url.toString()),
                            own,
                            ByteBuffer.wrap(body == null ? new byte[0] : body)));
                    return new ResponseInputStream(() -> {}, 200, Map.of(), InputStream.nullInputStream());
                })
                .build();
        details.apply(client.path(path)).responseInputStream().close();
        return captured.get(0);
    }
}
