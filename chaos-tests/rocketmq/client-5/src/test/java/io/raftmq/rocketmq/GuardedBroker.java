package io.raftmq.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A node that requires signatures and TLS. */
public final class GuardedBroker {
    private GuardedBroker() {}

    /** Writes the keys to {@code dir}, and the certificate to its file node.pem. */
    public static Broker start(String name, Path dir) throws Exception {
        Path key = Files.writeString(dir.resolve("key"), "the-key-of-this-test-cluster-0123456789\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        writeCertificate(dir);
        return Broker.start(
                name,
                1,
                "access=require",
                "access.key-file=" + key,
                "client.tls=require",
                "client.tls.certificate=" + dir.resolve("node.pem"),
                "client.tls.key=" + dir.resolve("node.key"),
                "client.tls.authority=" + dir.resolve("node.pem"));
    }

    private static void writeCertificate(Path dir) throws Exception {
        Path store = dir.resolve("node.p12");
        List<String> keytool = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", store.toString()));
        keytool.addAll(
                List.of("-genkeypair -alias node -keyalg EC -dname CN=node -ext san=ip:127.0.0.1 -storepass password"
                        .split(" ")));
        assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
        char[] password = "password".toCharArray();
        KeyStore keys = KeyStore.getInstance(store.toFile(), password);
        Files.writeString(
                dir.resolve("node.pem"),
                pem("CERTIFICATE", keys.getCertificate("node").getEncoded()));
        Files.writeString(
                dir.resolve("node.key"),
                pem("PRIVATE KEY", keys.getKey("node", password).getEncoded()));
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }
}
