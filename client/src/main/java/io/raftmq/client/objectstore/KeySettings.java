package io.raftmq.client.objectstore;

import io.raftmq.client.wire.text.Secrets;
import io.raftmq.client.wire.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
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
        String name = checkedSource();
        boolean local = isLocal(name);
        if (file != null) {
            Secrets.requirePath(file, "file of --s3-keys-file");
        }
        RoleKeys roles = new RoleKeys(environment, endpoint, timeout);
        KeySource keys = switch (name) {
            case "env" ->
                () -> KeysFile.of(Stream.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN")
                        .map(variable -> environment.getOrDefault(variable, "").strip())
                        .toList());
            case "file" ->
                () -> KeysFile.parse(TextFiles.decode(TextFiles.bytes(Objects.requireNonNull(file), 16 << 10)));
            case "web-identity" -> roles.webIdentity(region);
            case "container" -> roles.container();
            case "instance" -> roles.instance();
            default -> new CommandKeys(Objects.requireNonNull(command), timeout);
        };
        KeySource cached = new CachedKeys(name, keys, local ? Duration.ZERO : MAX_AGE, Instant::now);
        if (local) {
            cached.read();
        }
        return cached;
    }

    /** Whether the keys come from a file or the environment, which {@link #open} reads at once. */
    public boolean isLocal() {
        return isLocal(checkedSource());
    }

    String checkedSource() {
        String name = source != null ? source : file != null ? "file" : command != null ? "command" : "env";
        require(
                name.equals("file") == (file != null),
                "--s3-credentials",
                "--s3-credentials file and --s3-keys-file go together");
        require(
                name.equals("command") == (command != null),
                source != null ? "--s3-credentials" : "--s3-credentials-command",
                "--s3-credentials command and --s3-credentials-command go together");

        require(
                endpoint == null || (!isLocal(name) && command == null),
                "--s3-credentials-endpoint",
                "--s3-credentials-endpoint needs --s3-credentials web-identity, container or instance");
        require(
                name.matches("env|file|web-identity|container|instance|command"),
                "--s3-credentials",
                "--s3-credentials must be env, file, web-identity, container, instance or command");
        return name;
    }

    private static boolean isLocal(String source) {
        return source.equals("env") || source.equals("file");
    }

    private static void require(boolean holds, String option, String otherwise) {
        if (!holds) {
            throw new StoreOptionException(option, otherwise);
        }
    }
}
