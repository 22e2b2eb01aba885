package io.raftmq.client.wire.tls;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates and keys as tools write them. */
class PemFileTest {
    private static X509Bundle root;
    private static X509Bundle ec;

    @TempDir
    Path dir;

    @BeforeAll
    static void issue() throws Exception {
        root = new CertificateBuilder()
                .subject("CN=root")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        ec = new CertificateBuilder().ecp256().subject("CN=node").buildIssuedBy(root);
    }

    @Test
    void oneFileMayHoldCertificatesAndKey() throws Exception {
        String chain = ec.getCertificatePathPEM();
        String key = ec.getPrivateKeyPEM();
        for (String text : List.of(
                chain + key,
                key + chain,
                "Bag Attributes\n  localKeyID: 01\n" + chain + "Key Attributes: <No Attributes>\n" + key,
                "\uFEFF" + chain + "\uFEFF" + key,
                pem("EC PARAMETERS", new byte[] {6, 1, 1}) + key + chain)) {
            assertIdentity(write("both.pem", text));
        }
        assertIdentity(Files.writeString(dir.resolve("utf16.pem"), "\uFEFF" + chain + key, UTF_16LE));
    }

    @Test
    void anAuthorityMayHaveABomOrBeDer() throws Exception {
        assertThat(PemFile.certificates(write("bom.pem", "\uFEFF" + root.getRootCertificatePEM())))
                .containsExactly(root.getCertificate());
        assertThat(PemFile.certificates(Files.write(
                        dir.resolve("root.der"), root.getCertificate().getEncoded())))
                .containsExactly(root.getCertificate());
    }

    @Test
    void readsSec1AndPkcs1Keys() throws Exception {
        X509Bundle rsa = new CertificateBuilder().rsa2048().subject("CN=node").buildIssuedBy(root);
        for (X509Bundle bundle : List.of(ec, rsa)) {
            var key = bundle.getKeyPair().getPrivate();
            byte[] traditional =
                    PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKey().getOctets();
            Path file = write("old.key", pem(key.getAlgorithm() + " PRIVATE KEY", traditional));
            assertThat(Identity.read("", write("node.pem", bundle.getCertificatePEM()), file)
                            .key())
                    .isEqualTo(key);
        }
    }

    @Test
    void readsKeyStores() throws Exception {
        for (String type : List.of("PKCS12", "JKS")) {
            Path store = keyStore(type, type, "changeit");
            assertThatThrownBy(() -> PemFile.chain(store))
                    .hasMessageEndingWith("put the password in " + store + ".password");
            write(type + ".password", "wrong\n");
            assertThatThrownBy(() -> PemFile.chain(store)).hasMessageEndingWith(".password is wrong");
            write(type + ".password", "changeit\r\n");
            assertIdentity(store);
            assertThat(PemFile.certificates(store)).contains(root.getCertificate());
        }
        assertIdentity(keyStore("open.p12", "PKCS12", ""));
    }

    @Test
    void aProblemNamesFileLineAndCause() throws Exception {
        Path certificate = write("node.pem", ec.getCertificatePEM());
        Path key = write("node.key", ec.getPrivateKeyPEM());
        Path encrypted = write("encrypted.key", "\n" + pem("ENCRYPTED PRIVATE KEY", new byte[16]));
        assertThatThrownBy(() -> Identity.read("", certificate, encrypted))
                .hasMessageContaining("encrypted.key, line 2, holds an encrypted key");
        assertThatThrownBy(() -> Identity.read("", certificate, certificate))
                .hasMessageEndingWith("node.pem holds no PEM private key");
        assertThatThrownBy(() -> Identity.read("", key, key)).hasMessageEndingWith("node.key holds no PEM certificate");
        Path reversed = write("reversed.pem", root.getCertificatePEM() + ec.getCertificatePEM());
        assertThatThrownBy(() -> Identity.read("", reversed, key))
                .hasMessageContaining("is not the key of the (first) certificate");
        Path cut = write("cut.pem", ec.getCertificatePEM().substring(0, 100));
        assertThatThrownBy(() -> PemFile.chain(cut))
                .hasMessageContaining("cut.pem, line 1,")
                .hasMessageContaining("no END line");
    }

    private static void assertIdentity(Path file) throws Exception {
        Identity identity = Identity.read("", file, file);
        assertThat(identity.chain()[0]).isEqualTo(ec.getCertificate());
        assertThat(identity.key()).isEqualTo(ec.getKeyPair().getPrivate());
    }

    private Path keyStore(String name, String type, String password) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry(
                "node", ec.getKeyPair().getPrivate(), password.toCharArray(), ec.getCertificatePathWithRoot());
        try (OutputStream out = Files.newOutputStream(dir.resolve(name))) {
            store.store(out, password.toCharArray());
        }
        return dir.resolve(name);
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }

    private Path write(String name, String text) throws Exception {
        return Files.writeString(dir.resolve(name), text);
    }
}
