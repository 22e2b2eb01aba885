package io.raftmq.client;

import java.nio.file.Path;
import java.util.Optional;

/**
 * TLS towards the brokers, whose certificates must be for the names or addresses they are called by. Immutable.
 *
 * @param authority the certificates (PEM) of who must have signed the brokers'; empty: whoever Java trusts
 * @param certificate this client's own (PEM), for clusters that demand one
 * @param key the certificate's private key (PEM, PKCS #8, not encrypted). Both are read again when they were renewed
 */
public record TlsOptions(Optional<Path> authority, Optional<Path> certificate, Optional<Path> key) {
    public TlsOptions {
        Checks.require(
                certificate.isPresent() == key.isPresent(), "a TLS certificate and its key must be set together");
    }

    /** Trusts brokers whose certificate was signed by one of the authorities that Java trusts. */
    public static TlsOptions trustingTheSystem() {
        return new TlsOptions(Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Trusts brokers whose certificate was signed by one of the authorities in the file. */
    public static TlsOptions trusting(Path authority) {
        return new TlsOptions(Optional.of(authority), Optional.empty(), Optional.empty());
    }

    /** The same, and shows a certificate to brokers that demand one. */
    public TlsOptions withCertificate(Path ownCertificate, Path itsKey) {
        return new TlsOptions(authority, Optional.of(ownCertificate), Optional.of(itsKey));
    }
}
