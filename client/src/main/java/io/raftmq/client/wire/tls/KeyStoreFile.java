package io.raftmq.client.wire.tls;

import io.raftmq.client.wire.text.PasswordFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A PKCS #12 or JKS file. Its password, unless empty, is in a file of the same name with {@code .password} appended. */
final class KeyStoreFile {
    private static final int PKCS12_VERSION = 3;
    private static final int JKS_MAGIC = 0xFEEDFEED;

    private final Path file;
    private final List<KeyStore.PrivateKeyEntry> keys = new ArrayList<>();
    private final List<Certificate> certificates = new ArrayList<>();

    private KeyStoreFile(Path file) {
        this.file = file;
    }

    static boolean matches(byte[] bytes) {
        return Der.version(bytes) == PKCS12_VERSION
                || (bytes.length >= Integer.BYTES && ByteBuffer.wrap(bytes).getInt() == JKS_MAGIC);
    }

    static KeyStoreFile open(Path file, byte[] bytes) throws IOException {
        Path passwordFile = Path.of(file + ".password");
        boolean hasPassword = Files.exists(passwordFile);
        char[] password =
                hasPassword ? PasswordFile.read(passwordFile).password().toCharArray() : new char[0];
        KeyStoreFile opened = new KeyStoreFile(file);
        try {
            KeyStore store = KeyStore.getInstance(Der.isSequence(bytes) ? "PKCS12" : "JKS");
            store.load(new ByteArrayInputStream(bytes), password);
            for (String alias : Collections.list(store.aliases())) {
                if (store.isCertificateEntry(alias)) {
                    opened.certificates.add(store.getCertificate(alias));
                } else if (store.getEntry(alias, new KeyStore.PasswordProtection(password))
                        instanceof KeyStore.PrivateKeyEntry key) {
                    opened.keys.add(key);
                    opened.certificates.addAll(List.of(key.getCertificateChain()));
                }
            }
            return opened;
        } catch (IOException | GeneralSecurityException e) {
            String problem = " that cannot be read: " + e;
            if (e instanceof UnrecoverableKeyException || e.getCause() instanceof UnrecoverableKeyException) {
                problem = hasPassword
                        ? ", and the password in " + passwordFile + " is wrong"
                        : " with a password; put the password in " + passwordFile;
            }
            throw new IOException(
                    file + " is a " + (Der.isSequence(bytes) ? "PKCS #12" : "JKS") + " key store" + problem, e);
        }
    }

    List<Certificate> certificates() {
        return certificates;
    }

    List<Certificate> chain() throws IOException {
        return List.of(onlyKey().getCertificateChain());
    }

    PrivateKey key() throws IOException {
        return onlyKey().getPrivateKey();
    }

    private KeyStore.PrivateKeyEntry onlyKey() throws IOException {
        if (keys.size() != 1) {
            throw new IOException(
                    file + " is a key store with " + keys.size() + " private keys; it must have exactly one");
        }
        return keys.get(0);
    }
}
