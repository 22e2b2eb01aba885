package io.raftmq.client.wire.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate and key that handshakes show. They look at the files, at most once in a while, and take up what was renewed;
 * while that cannot be used they go on with what they have. Handshakes ask on threads that may wait for a disk. Thread-safe.
 */
public final class RenewedIdentity extends X509ExtendedKeyManager {
    private static final Logger LOG = LoggerFactory.getLogger(RenewedIdentity.class);
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(5);

    private final Path certificate;
    private final Path key;
    private final long betweenLooksNanos;
    /** The newest first. The one before it is still asked for by handshakes that chose it. */
    private volatile List<Identity> identities;

    private List<FileTime> written;
    private long lookedNanos;
    private int renewals;

    /** @throws IOException naming the file that cannot be used, and why */
    public RenewedIdentity(Path certificate, Path key) throws IOException {
        this(certificate, key, BETWEEN_LOOKS);
    }

    RenewedIdentity(Path certificate, Path key, Duration betweenLooks) throws IOException {
        this.certificate = certificate;
        this.key = key;
        this.betweenLooksNanos = betweenLooks.toNanos();
        this.lookedNanos = System.nanoTime();
        // A file that is replaced while it is read is read again.
        this.written = times();
        this.identities = List.of(Identity.read("0", certificate, key));
    }

    /** When the files were written; nothing while one is missing. */
    private List<FileTime> times() throws IOException {
        return Files.exists(certificate) && Files.exists(key)
                ? List.of(Files.getLastModifiedTime(certificate), Files.getLastModifiedTime(key))
                : List.of();
    }

    private Identity newest() {
        look();
        return identities.get(0);
    }

    private synchronized void look() {
        long now = System.nanoTime();
        if (now - lookedNanos < betweenLooksNanos) {
            return;
        }
        lookedNanos = now;
        try {
            List<FileTime> times = times();
            if (!times.equals(written)) {
                Identity renewed = Identity.read(Integer.toString(++renewals), certificate, key);
                identities = List.of(renewed, identities.get(0));
                written = times;
                LOG.info("TLS: {} was renewed, valid until {}", certificate, renewed.chain()[0].getNotAfter());
            }
        } catch (IOException e) {
            LOG.warn("TLS: keeping the current certificate: {}", e.getMessage());
        }
    }

    private @Nullable Identity named(String alias) {
        for (Identity identity : identities) {
            if (identity.name().equals(alias)) {
                return identity;
            }
        }
        return null;
    }

    private @Nullable String alias(String... algorithms) {
        Identity newest = newest();
        return Arrays.asList(algorithms).contains(newest.algorithm()) ? newest.name() : null;
    }

    /** Whatever authorities the other side names: who shows a certificate of another one is told so, and not that it has none. */
    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] algorithms, Principal @Nullable [] authorities, SSLEngine engine) {
        return alias(algorithms);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String algorithm, Principal @Nullable [] authorities, SSLEngine engine) {
        return alias(algorithm);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        Identity identity = named(alias);
        return identity == null ? null : identity.chain();
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        Identity identity = named(alias);
        return identity == null ? null : identity.key();
    }

    @Override
    public @Nullable String chooseClientAlias(String[] algorithms, Principal @Nullable [] authorities, Socket socket) {
        return alias(algorithms);
    }

    @Override
    public @Nullable String chooseServerAlias(String algorithm, Principal @Nullable [] authorities, Socket socket) {
        return alias(algorithm);
    }

    @Override
    public String @Nullable [] getClientAliases(String algorithm, Principal @Nullable [] authorities) {
        return aliases(algorithm);
    }

    @Override
    public String @Nullable [] getServerAliases(String algorithm, Principal @Nullable [] authorities) {
        return aliases(algorithm);
    }

    private String @Nullable [] aliases(String algorithm) {
        String alias = alias(algorithm);
        return alias == null ? null : new String[] {alias};
    }
}
