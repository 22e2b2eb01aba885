package io.raftmq.client.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every source that asks a server is given the mock's address. None may run with its default. */
class KeySourcesTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final AccessKeys KEYS =
            new AccessKeys("id", "hidden", "token", Instant.parse("2200-01-01T00:00:00Z"));
    private static final String JSON =
            "{\"AccessKeyId\":\"id\",\"SecretAccessKey\":\"hidden\",\"Token\":\"token\",\"Expiration\":\"2200-01-01T00:00:00Z\"}";

    private final MockServer server = new MockServer();

    @TempDir
    Path dir;

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void webIdentityExchangesTheCurrentToken() throws IOException {
        Path token = dir.resolve("token");
        KeySource source = atMock(
                "web-identity", Map.of("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString(), "AWS_ROLE_ARN", "arn:role/a"));
        for (int i = 0; i < 2; i++) {
            Files.writeString(token, "jwt" + i + "\n");
            server.then(
                    200,
                    "<R xmlns=\"x\"><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>id</AccessKeyId>"
                            + "<SecretAccessKey>hidden</SecretAccessKey><SessionToken>token</SessionToken>"
                            + "<Expiration>2200-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleWithWebIdentityResult></R>");
            assertThat(source.refresh()).isEqualTo(KEYS);
            assertThat(server.requests.get(i).body())
                    .contains("RoleArn=arn%3Arole%2Fa")
                    .endsWith("WebIdentityToken=jwt" + i);
        }
    }

    @Test
    void containerSendsItsTokenAndIsAskedOnce() throws IOException {
        Path token = Files.writeString(dir.resolve("token"), "pod\n");
        KeySource source = atMock("container", Map.of("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", token.toString()));
        server.then(200, JSON);
        assertThat(List.of(source.read(), source.read())).containsOnly(KEYS);
        assertThat(server.requests).hasSize(1);
        assertThat(server.header(0, "Authorization")).isEqualTo("pod");
    }

    @Test
    void instanceOpensASessionAndFindsItsRole() throws IOException {
        server.then(200, "session").then(200, "backup\n").then(200, JSON);
        assertThat(atMock("instance", Map.of()).read()).isEqualTo(KEYS);
        assertThat(server.requests)
                .extracting(MockServer.Seen::line)
                .containsExactly(
                        "PUT /latest/api/token",
                        "GET /latest/meta-data/iam/security-credentials/",
                        "GET /latest/meta-data/iam/security-credentials/backup");
        assertThat(server.header(2, "X-aws-ec2-metadata-token")).isEqualTo("session");
    }

    @Test
    void aSourceThatFailsIsNotReplacedByAnother() throws IOException {
        KeySource source = atMock("container", Map.of("AWS_ACCESS_KEY_ID", "a", "AWS_SECRET_ACCESS_KEY", "b"));
        server.then(403, "").then(200, "hidden").then(200, "{}").then(200, JSON.replace("2200", "2001"));
        for (String reason : List.of("HTTP 403", "not JSON", "lacks AccessKeyId", "expired at 2001")) {
            assertThatThrownBy(source::read)
                    .isNotInstanceOf(TransientException.class)
                    .hasMessageContainingAll("source container", reason)
                    .hasMessageNotContaining("hidden");
        }
        assertThatThrownBy(source::read).isInstanceOf(TransientException.class);
    }

    @Test
    void aCommandPrintsAmazonsOrAlibabasFields() throws IOException {
        String alibaba = JSON.replace("SecretAccessKey", "AccessKeySecret").replace("Token", "SecurityToken");
        for (String json :
                List.of(JSON.replace("Token", "SessionToken"), alibaba, "{\"Credentials\":" + alibaba + "}")) {
            assertThat(new KeySettings(null, null, "echo '" + json + "'", null)
                            .open(Map.of(), "r", LONG)
                            .read())
                    .isEqualTo(KEYS);
        }
        assertThatThrownBy(new CommandKeys("echo '" + JSON + "'; exit 3", LONG)::read)
                .hasMessageContaining("status 3");
        assertThatThrownBy(new CommandKeys("exec sleep 600", Duration.ofMillis(50))::read)
                .hasMessageContaining("did not end");
    }

    @Test
    void aFileIsReadAgainAndMayBeEmptyWhileItIsRewritten() throws IOException {
        Path file = Files.writeString(dir.resolve("keys"), "a\nb\n");
        KeySource source = new KeySettings(null, file, null, null).open(Map.of(), "r", LONG);
        for (String text : List.of("c\r\nd\r\n", "")) {
            Files.writeString(file, text);
            assertThat(source.read().id()).isEqualTo("c");
        }
    }

    @Test
    void keysAreReadAsPeopleAndProvidersWriteThem() throws IOException {
        for (String text : List.of(
                "# backups\nid\n#s=\n",
                "\nid\n\n#s=",
                "[default]\naws_secret_access_key = #s=\naws_access_key_id = id\nregion = r",
                "export AWS_ACCESS_KEY_ID=id\nexport AWS_SECRET_ACCESS_KEY='#s='",
                "Access key ID,Secret access key\nid,#s=",
                "User;AccessKey ID;AccessKey Secret\nu;\"id\";#s=\n;;")) {
            Path file = Files.writeString(dir.resolve("keys"), text);
            assertThat(new KeySettings(null, file, null, null)
                            .open(Map.of(), "r", LONG)
                            .read())
                    .as(text)
                    .isEqualTo(new AccessKeys("id", "#s=", "", Instant.MAX));
        }
        assertThatThrownBy(() -> KeysFile.parse("aws_access_key_id=a\naws_access_key_id=b"))
                .hasMessageContaining("several");
        for (String time : List.of(" 00:00:00+00:00", "T08:00:00+0800")) {
            assertThat(AccessKeys.fromJson(JSON.replace("T00:00:00Z", time).replace("hidden", " hidden ")))
                    .isEqualTo(KEYS);
        }
    }

    @Test
    void keysAreRefreshedEarlyAndKeptWhileTheyAreValid() throws IOException {
        Queue<Long> expiries = new ArrayDeque<>(List.of(100L, 200L));
        AtomicLong now = new AtomicLong();
        KeySource source = new CachedKeys(
                "test",
                () -> {
                    if (expiries.isEmpty()) {
                        throw new IOException("down");
                    }
                    return new AccessKeys("id", "secret", "", Instant.ofEpochSecond(expiries.remove()));
                },
                LONG,
                () -> Instant.ofEpochSecond(now.get()));
        List<Long> used = new ArrayList<>();
        for (long second : List.of(0, 49, 50, 199)) {
            now.set(second);
            used.add(source.read().expiry().getEpochSecond());
        }
        assertThat(used).containsExactly(100L, 100L, 200L, 200L);
        now.set(200);
        assertThatThrownBy(source::read).hasMessageEndingWith("down");
    }

    @Test
    void optionsThatDoNotFitTheSourceAreRefused() {
        for (KeySettings settings : List.of(
                new KeySettings("chain", null, null, null),
                new KeySettings("env", dir, null, null),
                new KeySettings("file", null, null, null),
                new KeySettings(null, dir, "true", null),
                new KeySettings(null, null, null, server.url()))) {
            assertThatThrownBy(() -> settings.open(Map.of(), "r", LONG))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("--s3-credentials");
        }
    }

    private KeySource atMock(String source, Map<String, String> environment) throws IOException {
        return new KeySettings(source, null, null, server.url()).open(environment, "r", LONG);
    }
}
