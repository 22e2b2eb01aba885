package io.raftmq.client.wire.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;

/** Reads PEM files; each failure names the file and what to do about it. */
final class PemFile {
    private static final int MOST_BYTES = 1 << 20;
    private static final String KEY_BEGINS = "-----BEGIN PRIVATE KEY-----";
    private static final String KEY_ENDS = "-----END PRIVATE KEY-----";

    private PemFile() {}

    /** The certificates in their order, at least one. */
    static X509Certificate[] certificates(Path file) throws IOException {
        byte[] text = read(file);
        try {
            X509Certificate[] found =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(text))
                            .stream()
                            .map(X509Certificate.class::cast)
                            .toArray(X509Certificate[]::new);
            if (found.length > 0) {
                return found;
            }
        } catch (CertificateException e) {
            throw new IOException(file + " cannot be read as PEM certificates: " + e.getMessage(), e);
        }
        throw new IOException(file + " holds no PEM certificate");
    }

    /** @param algorithm the key's, as the certificate has it */
    static PrivateKey key(Path file, String algorithm) throws IOException {
        String text = new String(read(file), StandardCharsets.US_ASCII);
        int begin = text.indexOf(KEY_BEGINS);
        int end = text.indexOf(KEY_ENDS);
        if (begin < 0 || end < begin) {
            throw new IOException(
                    file + " holds no unencrypted PKCS #8 private key; convert the key with: openssl pkcs8 -topk8"
                            + " -nocrypt -in OLD -out NEW");
        }
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(text.substring(begin + KEY_BEGINS.length(), end));
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            throw new IOException(
                    file + " holds no private key for the certificate's algorithm, " + algorithm + ": "
                            + e.getMessage(),
                    e);
        }
    }

    private static byte[] read(Path file) throws IOException {
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new IOException(file + " cannot be read");
        }
        if (Files.size(file) > MOST_BYTES) {
            throw new IOException(file + " is too large for a PEM file of certificates or keys");
        }
        return Files.readAllBytes(file);
    }
}
