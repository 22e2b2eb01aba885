package io.raftmq.client.wire.tls;

import io.raftmq.client.wire.text.Secrets;
import io.raftmq.client.wire.text.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates and private keys from PEM, DER and key store files. PEM blocks of other kinds are skipped, so one file may
 * hold both. Each failure names the file and the cause.
 */
public final class PemFile {
    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");

    private PemFile() {}

    private record Block(String label, String body, String place) {
        byte[] der() {
            return Base64.getMimeDecoder().decode(body);
        }
    }

    /** All certificates in their order, at least one. */
    public static X509Certificate[] certificates(Path file) throws IOException {
        return certificates(file, false);
    }

    /** As {@link #certificates}, but of a key store only the chain of its key. */
    public static X509Certificate[] chain(Path file) throws IOException {
        return certificates(file, true);
    }

    private static X509Certificate[] certificates(Path file, boolean chainOnly) throws IOException {
        byte[] bytes = TextFiles.bytes(file, MAX_BYTES);
        List<Certificate> found = new ArrayList<>();
        String place = file.toString();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            if (KeyStoreFile.matches(bytes)) {
                KeyStoreFile store = KeyStoreFile.open(file, bytes);
                found.addAll(chainOnly ? store.chain() : store.certificates());
            } else if (Der.isSequence(bytes)) {
                found.addAll(factory.generateCertificates(new ByteArrayInputStream(bytes)));
            } else {
                for (Block block : blocks(file, bytes)) {
                    place = block.place();
                    if (block.label().endsWith("CERTIFICATE")) {
                        found.add(factory.generateCertificate(new ByteArrayInputStream(block.der())));
                    } else if (block.label().equals("PKCS7")) {
                        found.addAll(factory.generateCertificates(new ByteArrayInputStream(block.der())));
                    }
                }
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new IOException(place + " cannot be read as a certificate: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new IOException(file + " holds no PEM certificate");
        }
        return found.toArray(X509Certificate[]::new);
    }

    /**
     * The first private key: PKCS #8, PKCS #1 or SEC1, or that of a key store.
     *
     * @param publicKey the certificate's, which gives the algorithm and its parameters
     */
    public static PrivateKey key(Path file, PublicKey publicKey) throws IOException {
        Secrets.requirePath(file, "private key file");
        byte[] bytes = TextFiles.bytes(file, MAX_BYTES);
        if (KeyStoreFile.matches(bytes)) {
            return KeyStoreFile.open(file, bytes).key();
        }
        String place = file.toString();
        try {
            byte[] der = bytes;
            if (!Der.isSequence(bytes)) {
                Block block = keyBlock(file, bytes);
                place = block.place();
                der = block.der();
            }
            return KeyFactory.getInstance(publicKey.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(Der.toPkcs8(der, publicKey)));
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            throw new IOException(
                    place + " holds no private key for the certificate's algorithm, " + publicKey.getAlgorithm() + ": "
                            + e.getMessage(),
                    e);
        }
    }

    private static Block keyBlock(Path file, byte[] bytes) throws IOException {
        List<Block> keys = blocks(file, bytes).stream()
                .filter(block -> block.label().endsWith("PRIVATE KEY"))
                .toList();
        if (keys.isEmpty()) {
            throw new IOException(file + " holds no PEM private key");
        }
        Block key = keys.stream()
                .filter(block -> block.label().equals("PRIVATE KEY"))
                .findFirst()
                .orElse(keys.get(0));
        if (key.label().startsWith("ENCRYPTED") || key.body().contains("Proc-Type:")) {
            throw new IOException(key.place()
                    + " holds an encrypted key; decrypt it with: openssl pkcs8 -topk8 -nocrypt -in OLD -out NEW");
        }
        return key;
    }

    private static List<Block> blocks(Path file, byte[] bytes) throws IOException {
        String text = TextFiles.decode(bytes);
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int line = 1;
        int counted = 0;
        for (int from = 0; begin.find(from); ) {
            for (; counted < begin.start(); counted++) {
                line += text.charAt(counted) == '\n' ? 1 : 0;
            }
            String place = file + ", line " + line + ",";
            int end = text.indexOf("-----", begin.end());
            if (end >= 0 && text.startsWith("-----END ", end)) {
                blocks.add(new Block(begin.group(1), text.substring(begin.end(), end), place));
            } else if (text.substring(text.lastIndexOf('\n', begin.start()) + 1, begin.start())
                    .isBlank()) {
                throw new IOException(place + " begins a block, " + begin.group(1) + ", that has no END line");
            }
            from = begin.end();
        }
        return blocks;
    }
}
