package io.raftmq.client.objectstore;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a store's requests go.
 *
 * @param server the scheme and host, with a final slash
 * @param bucketPath the bucket's name, or empty if that is part of the host
 * @param root what precedes each key; empty, or ending with a slash
 */
public record S3Address(String location, String server, String bucketPath, String root, Resolver resolver) {
    private static final Pattern LOCATION = Pattern.compile("s3://([\\w.-]+)((?:/[\\w.=-]+)*)/?");
    private static final Pattern ENDPOINT = Pattern.compile("(https?://)([a-z0-9._-]+|\\[[0-9a-f:.]+])(:\\d{1,5})?/?");
    private static final String LABEL = "[a-z0-9]([a-z0-9-]*[a-z0-9])?";

    /** Amazon S3, Alibaba OSS, Tencent COS and Huawei OBS. Other hosts in their domains may be anybody's servers. */
    private static final Pattern VIRTUAL_HOSTS =
            Pattern.compile("s3(-fips)?(\\.dualstack)?([.-][a-z0-9-]+)?\\.amazonaws\\.com(\\.cn)?"
                    + "|(s3\\.)?oss-[a-z0-9-]+\\.aliyuncs\\.com|cos\\.[a-z0-9-]+\\.myqcloud\\.com"
                    + "|obs\\.[a-z0-9-]+\\.myhuaweicloud\\.(com|eu)");

    /** @param addressing auto, path or virtual */
    public static S3Address of(String location, String endpoint, String addressing) {
        return of(location, endpoint, addressing, InetAddress::getByName);
    }

    public interface Resolver {
        InetAddress resolve(String host) throws UnknownHostException;
    }

    static S3Address of(String location, String endpoint, String addressing, Resolver resolver) {
        Matcher store = LOCATION.matcher(location);
        if (!store.matches()) {
            throw new IllegalArgumentException(
                    "the store is not s3://BUCKET/PREFIX; use letters, digits and . _ = - only, and put access keys in --s3-keys-file");
        }
        Matcher url = ENDPOINT.matcher(endpoint.toLowerCase(Locale.ROOT));
        if (!url.matches()) {
            throw new StoreOptionException(
                    "--s3-endpoint", "--s3-endpoint must be https://HOST[:PORT] or http://HOST[:PORT]");
        }
        String bucket = store.group(1);
        String host = url.group(2);
        if (host.contains("_") && url.group(1).equals("https://")) {
            throw new StoreOptionException(
                    "--s3-endpoint",
                    "--s3-endpoint: no certificate is valid for " + host + "; use a name without an underscore");
        }
        boolean virtual = switch (addressing) {
            // A wildcard certificate does not cover a bucket with dots.
            case "auto" -> VIRTUAL_HOSTS.matcher(host).matches() && bucket.matches(LABEL);
            case "path" -> false;
            case "virtual" -> true;
            default ->
                throw new StoreOptionException("--s3-addressing", "--s3-addressing must be auto, path or virtual");
        };
        if (virtual && (host.matches("[0-9.]+|.*_.*|\\[.*") || !bucket.matches(LABEL + "(\\." + LABEL + ")*"))) {
            throw new StoreOptionException(
                    "--s3-addressing", bucket + "." + host + " is not a host name: use --s3-addressing path");
        }
        // The Host header has no default port, so the signed host must not either.
        String port = url.group(3) == null || url.group(3).equals(url.group(1).equals("https://") ? ":443" : ":80")
                ? ""
                : url.group(3);
        return new S3Address(
                location,
                url.group(1) + (virtual ? bucket + "." : "") + host + port + "/",
                virtual ? "" : bucket,
                store.group(2).isEmpty() ? "" : store.group(2).substring(1) + "/",
                resolver);
    }

    /** Container names often have underscores, which the JDK's HTTP client does not take in a URL. Their addresses change. */
    String currentServer() throws TransientException {
        if (!server.contains("_")) {
            return server;
        }
        String host = server.split("[:/]+", -1)[1];
        try {
            String address = resolver.resolve(host).getHostAddress();
            return server.replace(host, address.contains(":") ? "[" + address + "]" : address);
        } catch (UnknownHostException e) {
            throw new TransientException("unknown host", e);
        }
    }

    String path(String key) {
        return (bucketPath.isEmpty() ? "" : bucketPath + "/") + root + key;
    }
}
