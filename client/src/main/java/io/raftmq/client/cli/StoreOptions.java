package io.raftmq.client.cli;

import io.raftmq.client.cli.backup.BackupStore;
import io.raftmq.client.cli.backup.DirectoryStore;
import io.raftmq.client.cli.backup.S3Store;
import io.raftmq.client.wire.text.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Where backups are. */
final class StoreOptions {
    @Parameters(paramLabel = "STORE", description = "A directory, or s3://BUCKET/PREFIX")
    private String location = "";

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            defaultValue = "${env:AWS_ENDPOINT_URL}",
            description = "The S3 server, e.g. https://s3.eu-west-1.amazonaws.com. Default: AWS_ENDPOINT_URL")
    private @Nullable String endpoint;

    @Option(
            names = "--s3-region",
            paramLabel = "REGION",
            defaultValue = "${env:AWS_REGION:-us-east-1}",
            description = "Default: AWS_REGION, else us-east-1")
    private String region = "";

    @Option(
            names = "--s3-keys-file",
            paramLabel = "FILE",
            description = "File with the access key id, the secret key and an optional session token, one per line."
                    + " Default: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN")
    private @Nullable Path keysFile;

    BackupStore open(RootCommand root) throws IOException {
        if (location.startsWith("s3://")) {
            if (endpoint == null || endpoint.isEmpty()) {
                throw new IllegalArgumentException("name the S3 server with --s3-endpoint or AWS_ENDPOINT_URL");
            }
            keys();
            return new S3Store(location, endpoint, region, this::keys, root.timeout());
        } else if (location.isBlank() || location.contains("://")) {
            throw new IllegalArgumentException(
                    "the store must be a directory or s3://BUCKET/PREFIX, not '" + location + "'");
        }
        return new DirectoryStore(Path.of(location));
    }

    /** For commands that only read or delete: a mistyped directory must not pass for an empty store. */
    BackupStore openExisting(RootCommand root) throws IOException {
        BackupStore store = open(root);
        if (store instanceof DirectoryStore && !Files.isDirectory(Path.of(location))) {
            throw new IOException("there is no backup in " + store
                    + ": it is not a directory; check the path, and that it is mounted");
        }
        return store;
    }

    private List<String> keys() throws IOException {
        Stream<String> lines = keysFile == null
                ? Stream.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN")
                        .map(name -> Objects.requireNonNullElse(System.getenv(name), ""))
                : TextFiles.decode(TextFiles.bytes(keysFile, 16 << 10)).lines();
        List<String> keys =
                lines.map(String::strip).takeWhile(line -> !line.isEmpty()).toList();
        if (keys.size() < 2 || keys.size() > 3) {
            throw new IllegalArgumentException(
                    "S3 needs an access key id and a secret key: put them on two lines of --s3-keys-file,"
                            + " or in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }
        return keys;
    }
}
