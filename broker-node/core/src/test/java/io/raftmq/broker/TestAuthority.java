package io.raftmq.broker;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** An authority for certificates, and what it signs, as files. */
public final class TestAuthority {
    private final Path dir;
    private final X509Bundle authority;

    public TestAuthority(Path dir) throws Exception {
        this.dir = Files.createDirectories(dir);
        authority = new CertificateBuilder()
                .ecp256()
                .subject("CN=" + dir.getFileName())
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(file(), authority.getRootCertificatePEM());
    }

    /** The authority's own certificate. */
    public Path file() {
        return dir.resolve("authority.pem");
    }

    /** Signs a certificate for 127.0.0.1 alone: {@code NAME.pem}, and {@code NAME.key}. */
    public Path issue(String name) throws Exception {
        return issue(name, new CertificateBuilder().addSanIpAddress("127.0.0.1"));
    }

    public Path issue(String name, CertificateBuilder terms) throws Exception {
        X509Bundle signed = terms.ecp256().subject("CN=" + name).buildIssuedBy(authority);
        Files.writeString(key(name), signed.getPrivateKeyPEM());
        return Files.writeString(dir.resolve(name + ".pem"), signed.getCertificatePathPEM());
    }

    public Path key(String name) throws IOException {
        return dir.resolve(name + ".key");
    }

    /** A node's settings for its client port. */
    public Map<String, String> settings(String mode) throws Exception {
        return new HashMap<>(Map.of(
                "client.tls", mode,
                "client.tls.certificate", issue("node").toString(),
                "client.tls.key", key("node").toString(),
                "client.tls.authority", file().toString()));
    }
}
