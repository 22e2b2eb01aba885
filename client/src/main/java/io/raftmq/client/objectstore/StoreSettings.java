package io.raftmq.client.objectstore;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * Names a store. Problems are reported with the names of the command line's options.
 *
 * @param location a directory, or s3://BUCKET/PREFIX
 */
public record StoreSettings(
        String location, String endpoint, String region, String addressing, KeySettings keys, Duration timeout) {
    public boolean isS3() {
        return location.startsWith("s3://");
    }

    /** Throws {@link IllegalArgumentException} for invalid settings. Reads no keys and looks up no host. */
    public void check() {
        if (isS3()) {
            if (endpoint.isEmpty()) {
                throw new IllegalArgumentException("name the S3 server with --s3-endpoint or AWS_ENDPOINT_URL");
            }
            S3Address.of(location, endpoint, addressing);
            keys.checkedSource();
        } else if (location.isBlank() || location.contains("://") || hasAccessKeys()) {
            throw new IllegalArgumentException("the store must be a directory or s3://BUCKET/PREFIX");
        } else if (keys.source() != null
                || keys.command() != null
                || keys.endpoint() != null
                || !addressing.equals("auto")) {
            throw new IllegalArgumentException("the S3 options need a store like s3://BUCKET/PREFIX");
        }
    }

    /** Throws {@link IllegalArgumentException} for mistakes that otherwise show only when an S3 store is used. Asks no server. */
    public void checkUsable(Map<String, String> environment) throws IOException {
        // These characters separate the parts of a signature's header.
        if (region.chars().anyMatch(c -> c <= ' ' || c > '~' || c == '/' || c == ',')) {
            throw new IllegalArgumentException("--s3-region or AWS_REGION must be a name such as us-east-1");
        }
        if (keys.isLocal()) {
            keys.open(environment, region, timeout);
        } else if (keys.endpoint() != null) {
            RoleKeys.parseEndpoint(keys.endpoint());
        }
    }

    /** A URL with access keys and a broken scheme would otherwise become a directory, whose name is shown everywhere. */
    private boolean hasAccessKeys() {
        return location.matches("(?s)[^/]{2,}:.+@.*") && !new File(location).exists();
    }

    public ObjectStore open(Map<String, String> environment) throws IOException {
        check();
        return isS3()
                ? new S3Store(
                        S3Address.of(location, endpoint, addressing),
                        region,
                        keys.open(environment, region, timeout),
                        timeout)
                : new DirectoryStore(Path.of(location));
    }
}
