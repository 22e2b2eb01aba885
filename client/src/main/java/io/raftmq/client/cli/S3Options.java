package io.raftmq.client.cli;

import io.raftmq.client.objectstore.KeySettings;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.objectstore.StoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How to reach a store that is in S3. */
final class S3Options {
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

    @Option(
            names = "--s3-addressing",
            paramLabel = "STYLE",
            description = "Where the bucket's name goes: path, virtual (in the host name), or auto."
                    + " Default: auto, which is virtual for Amazon S3, OSS, COS and OBS")
    private String addressing = "auto";

    @Option(
            names = "--s3-credentials",
            paramLabel = "SOURCE",
            description = "env, file, web-identity, container, instance or command."
                    + " Default: file or command if its option is given, else env")
    private @Nullable String credentials;

    @Option(
            names = "--s3-credentials-command",
            paramLabel = "COMMAND",
            description = "Shell command that prints the keys as JSON")
    private @Nullable String command;

    @Option(
            names = "--s3-credentials-endpoint",
            paramLabel = "URL",
            description = "The server that web-identity, container or instance asks. Default: the platform's")
    private @Nullable String credentialsEndpoint;

    ObjectStore open(String location, RootCommand root) throws IOException {
        KeySettings keys = new KeySettings(credentials, keysFile, command, credentialsEndpoint);
        return new StoreSettings(location, endpoint == null ? "" : endpoint, region, addressing, keys, root.timeout())
                .open(System.getenv());
    }
}
