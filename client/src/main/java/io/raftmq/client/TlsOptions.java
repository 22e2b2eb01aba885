package io.raftmq.client;

import java.nio.file.Path;
import java.util.Optional;

/**
 * TLS settings for connections to brokers. A broker's certificate must cover the name or address that the client
 * connects to. Immutable.
 *
 * @param authority a PEM file with the trusted CA certificates, or empty for Java's trust store
 * @param certificate the client's own PEM certificate, for clusters that require one
 * @param key the certificate's private key, as unencrypted PEM (PKCS #8, PKCS #1 or SEC1); it may be the certificate's
 *     file. Each file may also be a PKCS #12 key store, with its password in a file of the same name plus
 *     {@code .password}. Certificate and key are reloaded when they are renewed
 */
public record TlsOptions(Optional<Path> authority, Optional<Path> certificate, Optional<Path> key) {
    public TlsOptions {
        Checks.require(
                certificate.isPresent() == key.isPresent(), "a TLS certificate and its key must be set together");
    }

    /** Returns settings that trust the certificate authorities in Java's trust store. */
    public static TlsOptions trustingTheSystem() {
        return new TlsOptions(Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns settings that trust the certificate authorities in a PEM file. */
    public static TlsOptions trusting(Path authority) {
        return new TlsOptions(Optional.of(authority), Optional.empty(), Optional.empty());
    }

    /** Returns a copy that presents a client certificate to brokers that require one. */
    public TlsOptions withCertificate(Path ownCertificate, Path itsKey) {
        return new TlsOptions(authority, Optional.of(ownCertificate), Optional.of(itsKey));
    }
}
