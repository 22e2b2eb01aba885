package io.raftmq.client.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class S3StoreTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final KeySource KEYS = () -> new AccessKeys("id", "secret", "", Instant.MAX);
    private static final String LISTING =
            "<R><IsTruncated>false</IsTruncated><Contents><Key>mq/a/b</Key><Size>3</Size></Contents></R>";

    private final MockServer server = new MockServer();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void everyKindOfRequestOutlastsTransientFailures() throws IOException {
        ObjectStore store = store(KEYS, LONG, LONG);
        server.then(503, "")
                .then(500, "")
                .then(429, "")
                .then(400, "<Code>RequestTimeout</Code>")
                .then(200, "");
        store.put("k", "whole".getBytes(UTF_8));
        assertThat(server.requests).hasSize(5).allMatch(seen -> seen.body().equals("whole"));
        server.then(exchange -> {
                    sendHalf(exchange);
                    throw new IOException("closes the connection");
                })
                .then(200, "whole");
        assertThat(store.get("k", 100)).asString(UTF_8).isEqualTo("whole");
        server.then(200, LISTING.substring(0, 40)).then(200, LISTING);
        assertThat(store.list("a/")).isEqualTo(Map.of("a/b", 3L));
        server.then(502, "").then(204, "");
        store.delete("k");
        assertThat(server.requests).hasSize(11);
    }

    @Test
    void aWriteCarriesAChecksumAndIsRepeatedIfTheServerFindsItWrong() throws IOException {
        server.then(400, "<Code>BadDigest</Code>").then(200, "");
        store(KEYS, LONG, LONG).put("k", "abcdef".getBytes(UTF_8), 3);
        assertThat(server.requests).hasSize(2).allMatch(seen -> seen.body().equals("abc"));
        assertThat(server.header(1, "Content-MD5")).isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
        assertThat(server.header(1, "Content-Length")).isEqualTo("3");
    }

    @Test
    void aBodyThatStallsEndsTheAttempt() {
        server.then(S3StoreTest::sendHalf);
        assertThatThrownBy(
                        () -> store(KEYS, Duration.ofMillis(300), Duration.ZERO).get("k", 100))
                .hasMessageContaining("no complete response")
                .hasCauseInstanceOf(IOException.class);
    }

    @Test
    void aRefusalIsFinalAndAnOutageIsAwaitedOnce() {
        ObjectStore store = store(KEYS, LONG, Duration.ofMillis(200));
        server.then(403, "<Code>AccessDenied</Code>").then(404, "<Code>NoSuchBucket</Code>");
        assertThatThrownBy(() -> store.get("k", 1)).hasMessageEndingWith("HTTP 403 AccessDenied");
        assertThatThrownBy(() -> store.get("k", 1)).hasMessageEndingWith("HTTP 404 NoSuchBucket");
        assertThatThrownBy(() -> store.get("k", 1)).hasMessageContaining("HTTP 503");
        assertThatThrownBy(() -> store.delete("k")).hasMessageEndingWith("HTTP 503 (1 attempt)");
    }

    @Test
    void keysThatTheStoreCallsExpiredAreReplaced() throws IOException {
        AtomicInteger issued = new AtomicInteger();
        KeySource keys = new CachedKeys(
                "test",
                () -> new AccessKeys("id", "secret", "t" + issued.incrementAndGet(), Instant.MAX),
                LONG,
                () -> Instant.EPOCH);
        server.then(400, "<Code>ExpiredToken</Code>").then(204, "");
        store(keys, LONG, LONG).delete("k");
        assertThat(server.header(1, "x-amz-security-token")).isEqualTo("t2");
    }

    @Test
    void refusedKeysAreFetchedAgainButNotForEveryRequest() throws IOException {
        AtomicInteger issued = new AtomicInteger();
        KeySource keys = new CachedKeys(
                "test",
                () -> new AccessKeys("id" + issued.incrementAndGet(), "secret", "", Instant.MAX),
                LONG,
                () -> Instant.EPOCH);
        ObjectStore store = store(keys, LONG, LONG);
        server.then(403, "<Code>InvalidAccessKeyId</Code>").then(204, "").then(403, "<Code>AccessDenied</Code>");
        store.delete("k");
        assertThat(server.header(1, "Authorization")).contains("Credential=id2/");
        assertThatThrownBy(() -> store.delete("k")).hasMessageEndingWith("HTTP 403 AccessDenied");
        assertThat(issued).hasValue(2);
    }

    @Test
    void aReadFromTheStartAsksOnlyForItsRange() throws IOException {
        ObjectStore store = store(KEYS, LONG, LONG);
        server.then(206, "wh").then(416, "<Code>InvalidRange</Code>");
        assertThat(store.get("k", 0, 2)).hasSize(2);
        assertThat(server.header(0, "Range")).isEqualTo("bytes=0-1");
        assertThat(store.get("empty", 0, 2)).isEmpty();
    }

    @Test
    void bothStoresReadRanges(@TempDir Path dir) throws IOException {
        ObjectStore directory = new DirectoryStore(dir);
        directory.put("k", "whole".getBytes(UTF_8));
        server.then(206, "ho").then(200, "whole").then(416, "").then(404, "").then(200, "whole");
        ObjectStore s3 = store(KEYS, LONG, LONG);
        for (ObjectStore store : List.of(directory, s3)) {
            assertThat(store.get("k", 1, 2)).asString(UTF_8).isEqualTo("ho");
            assertThat(store.get("k", 2)).asString(UTF_8).isEqualTo("wh");
            assertThat(store.get("k", 9, 2)).isEmpty();
            assertThat(store.get("absent", 1, 2)).isNull();
        }
        assertThat(server.header(0, "Range")).isEqualTo("bytes=1-2");
        assertThatThrownBy(() -> s3.get("k", 1, 2)).hasMessageContaining("ignored the range");
    }

    /** The mock acts as a proxy, so no name is resolved. */
    @Test
    void aVirtualHostCarriesTheBucket() throws IOException {
        ObjectStore store = new S3Store(
                S3Address.of("s3://bucket/mq", "http://localhost:80", "virtual"),
                "r",
                KEYS,
                new Http(LONG, ProxySelector.of(server.address())),
                new Retries(LONG));
        server.then(200, "").then(200, LISTING);
        store.put("a/b", new byte[3]);
        assertThat(store.list("a/")).containsKey("a/b");
        assertThat(server.requests)
                .extracting(MockServer.Seen::line)
                .containsExactly(
                        "PUT http://bucket.localhost/mq/a/b",
                        "GET http://bucket.localhost/?list-type=2&prefix=mq%2Fa%2F");
        assertThat(server.header(0, "Host")).isEqualTo("bucket.localhost");
    }

    @Test
    void autoChoosesVirtualHostsOnlyForTheKnownServices() {
        for (String host : List.of(
                "s3.amazonaws.com",
                "s3.eu-west-1.amazonaws.com",
                "s3.cn-north-1.amazonaws.com.cn",
                "oss-cn-hangzhou-internal.aliyuncs.com",
                "s3.oss-cn-hangzhou.aliyuncs.com",
                "cos.ap-beijing.myqcloud.com",
                "obs.cn-north-4.myhuaweicloud.com")) {
            assertThat(S3Address.of("s3://b/p", "https://" + host, "auto").server())
                    .isEqualTo("https://b." + host + "/");
            assertThat(S3Address.of("s3://b/p", "https://" + host, "path").path("k"))
                    .isEqualTo("b/p/k");
            assertThat(S3Address.of("s3://b.c", "https://" + host, "auto").path("k"))
                    .isEqualTo("b.c/k");
        }
        for (String host : List.of("s3.example.com", "s3-1.eu-west-1.elb.amazonaws.com", "[::1]:9000")) {
            assertThat(S3Address.of("s3://b", "https://" + host, "auto").path("k"))
                    .isEqualTo("b/k");
        }
        assertThatThrownBy(() -> S3Address.of("s3://b", server.url(), "virtual"))
                .hasMessageContaining("not a host name");
    }

    @Test
    void aContainerNameMayHaveAnUnderscoreAndANewAddress() throws IOException {
        AtomicInteger last = new AtomicInteger(1);
        S3Address address = S3Address.of(
                "s3://b",
                "http://shop_s3_1:9000",
                "auto",
                host -> InetAddress.getByAddress(new byte[] {127, 0, 0, last.byteValue()}));
        assertThat(address.currentServer()).isEqualTo("http://127.0.0.1:9000/");
        last.set(2);
        assertThat(address.currentServer()).isEqualTo("http://127.0.0.2:9000/");
    }

    private static void sendHalf(HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, 5);
        exchange.getResponseBody().write(new byte[2]);
        exchange.getResponseBody().flush();
    }

    private ObjectStore store(KeySource keys, Duration attempt, Duration retries) {
        return new S3Store(
                S3Address.of("s3://bucket/mq", server.url(), "auto"),
                "r",
                keys,
                new Http(attempt, HttpClient.Builder.NO_PROXY),
                new Retries(retries));
    }
}
