package io.raftmq.rocketmq;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** A cluster that requires signatures and TLS. */
public final class GuardedBroker {
    /** Self-signed for 127.0.0.1 and localhost, and valid until 2120. It is fixed because keytool cannot run on virtual time. */
    private static final String CERTIFICATE = """
            -----BEGIN CERTIFICATE-----
            MIIBXzCCAQWgAwIBAgIUF95HCIRhPde/MxUXvJcHLIi7RKYwCgYIKoZIzj0EAwIw
            DzENMAsGA1UEAwwEbm9kZTAgFw0yMDAxMDEwMDAwMDBaGA8yMTIwMDEwMjAwMDAw
            MFowDzENMAsGA1UEAwwEbm9kZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABKPg
            dW+PbPyUyRBPfuMGAmEtDDITFoJ2YL4BzeFCFmeBRg52b0DZ0eVCumVDzT+sRYEe
            u4zke+M/XvLbNHI4Un2jPTA7MBoGA1UdEQQTMBGHBH8AAAGCCWxvY2FsaG9zdDAd
            BgNVHQ4EFgQUoohG0p9UYEiwvzGHW/PmC9Ok0Y8wCgYIKoZIzj0EAwIDSAAwRQIh
            AIIEzX52tNb8IN4ksiKcum7YlHvCLRo0AKb2sU5vvtysAiB8AQhtGvSWLSPMURbP
            4YG57I1T5IY1UaOE6lmQVdUFwg==
            -----END CERTIFICATE-----
            """;

    private static final String TEST_KEY = """
            -----BEGIN PRIVATE KEY-----
            MEECAQAwEwYHKoZIzj0CAQYIKoZIzj0DAQcEJzAlAgEBBCAYUYicG6mvK3sbaxKb
            9ryjoxdvs5o0xXiZ25orWouvCg==
            -----END PRIVATE KEY-----
            """;

    private GuardedBroker() {}

    /** Starts one node. */
    public static Broker start(String name, Path dir) throws IOException {
        return start(name, 1, dir);
    }

    /** Writes the keys to {@code dir}, and the certificate to its file node.pem. */
    public static Broker start(String name, int nodes, Path dir) throws IOException {
        Path key = Files.writeString(dir.resolve("key"), "the-key-of-this-test-cluster-0123456789\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Path certificate = Files.writeString(dir.resolve("node.pem"), CERTIFICATE);
        return Broker.start(
                name,
                nodes,
                "access=require",
                "access.key-file=" + key,
                "client.tls=require",
                "client.tls.certificate=" + certificate,
                "client.tls.key=" + Files.writeString(dir.resolve("node.key"), TEST_KEY),
                "client.tls.authority=" + certificate);
    }
}
