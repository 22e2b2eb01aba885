package io.raftmq.client.objectstore;

import io.raftmq.client.wire.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names the one source of a store's access keys. No other is ever tried.
 *
 * @param source null for the one that {@code file} or {@code command} implies, else the environment
 * @param endpoint replaces the address of a source that asks a server
 */
public record KeySettings(
        @Nullable String source,
        @Nullable Path file,
        @Nullable String command,
        @Nullable String endpoint) {
    private static final Duration MAX_AGE = Duration.ofMinutes(30);

    /** Checks the settings. Asks no server, and runs no command. */
    public KeySource open(Map<String, String> environment, String region, Duration timeout) throws IOException {
        String name = source != null ? source : file != null ? "file" : command != null ? "command" : "env";
        require(name.equals("file") == (file != null), "--s3-credentials file and --s3-keys-file go together");
        require(
                name.equals("command") == (command != null),
                "--s3-credentials command and --s3-credentials-command go together");
        boolean local = name.equals("env") || name.equals("file");
        require(
                endpoint == null || (!local && command == null),
                "--s3-credentials-endpoint needs --s3-credentials web-identity, container or instance");
        RoleKeys roles = new RoleKeys(environment, endpoint, timeout);
        KeySource keys = switch (name) {
            case "env" ->
                () -> fromLines(Stream.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN")
                        .map(variable -> environment.getOrDefault(variable, "")));
            case "file" ->
                () -> fromLines(TextFiles.decode(TextFiles.bytes(Objects.requireNonNull(file), 16 << 10))
                        .lines());
            case "web-identity" -> roles.webIdentity(region);
            case "container" -> roles.container();
            case "instance" -> roles.instance();
            case "command" -> new CommandKeys(Objects.requireNonNull(command), timeout);
            default ->
                throw new IllegalArgumentException(
                        "--s3-credentials must be env, file, web-identity, container, instance or command");
        };
        KeySource cached = new CachedKeys(name, keys, local ? Duration.ZERO : MAX_AGE, Instant::now);
        if (local) {
            cached.read();
        }
        return cached;
    }

    private static AccessKeys fromLines(Stream<String> lines) {
        List<String> keys =
                lines.map(String::strip).takeWhile(line -> !line.isEmpty()).toList();
        require(
                keys.size() == 2 || keys.size() == 3,
                "S3 needs an access key id and a secret key: put them on two lines of --s3-keys-file,"
                        + " or in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or name a source with --s3-credentials");
        return new AccessKeys(keys.get(0), keys.get(1), keys.size() > 2 ? keys.get(2) : "", Instant.MAX);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
