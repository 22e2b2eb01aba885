package io.raftmq.rocketmq;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** A cluster that requires signatures and TLS. */
public final class GuardedBroker {
    /** Self-signed for 127.0.0.1 and valid until 2120. It is fixed because keytool cannot run on virtual time. */
    private static final String CERTIFICATE = """
            -----BEGIN CERTIFICATE-----
            MIIBRzCB7qADAgECAgh8d3LvBdJjEzAKBggqhkjOPQQDAjAPMQ0wCwYDVQQDEwRu
            b2RlMCAXDTIwMDEwMTIzNDg0NVoYDzIxMjAwMTAyMjM0ODQ1WjAPMQ0wCwYDVQQD
            EwRub2RlMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEo+B1b49s/JTJEE9+4wYC
            YS0MMhMWgnZgvgHN4UIWZ4FGDnZvQNnR5UK6ZUPNP6xFgR67jOR74z9e8ts0cjhS
            faMyMDAwHQYDVR0OBBYEFKKIRtKfVGBIsL8xh1vz5gvTpNGPMA8GA1UdEQQIMAaH
            BH8AAAEwCgYIKoZIzj0EAwIDSAAwRQIgU4rlq3P8flvOZGGaC6JrUR9eUzOPzxOd
            GY0D6kd7S/ICIQD7attoBsVydXXKEpWf6imF3gv+1oyjMUWg/IpZO91j1g==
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
