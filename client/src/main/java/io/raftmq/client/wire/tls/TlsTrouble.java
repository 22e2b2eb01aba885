package io.raftmq.client.wire.tls;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.util.Locale;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** What to tell a person about TLS that did not come about, where Java's exceptions speak to who knows them. */
public final class TlsTrouble {
    private static final String ALERT = "Received fatal alert: ";

    private TlsTrouble() {}

    /** What is wrong with the other side, or with this one in its eyes; null if the connection broke for another reason. */
    public static @Nullable String of(Throwable failure) {
        String handshake = null;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String said = String.valueOf(cause.getMessage());
            if (cause instanceof SslHandshakeTimeoutException) {
                return null;
            } else if (cause instanceof NotSslRecordException) {
                return "does not use TLS on this port";
            } else if (cause instanceof SSLException && said.contains(ALERT)) {
                return refused(said.substring(said.indexOf(ALERT) + ALERT.length()));
            } else if (cause instanceof CertificateExpiredException) {
                return "presented a certificate that has expired: " + said;
            } else if (cause instanceof CertPathBuilderException || cause instanceof CertPathValidatorException) {
                handshake = "presented a certificate that is not signed by a trusted CA: " + said;
            } else if (cause instanceof CertificateException && said.startsWith("No ")) {
                return "presented a certificate that does not match its host name: " + said;
            } else if (cause instanceof SSLHandshakeException && handshake == null) {
                handshake = "failed the TLS handshake: " + said;
            }
        }
        return handshake;
    }

    private static String refused(String alert) {
        return alert.toLowerCase(Locale.ROOT).contains("certificate") || alert.contains("unknown_ca")
                ? "requires a certificate signed by a CA it trusts, but got none or an untrusted one: " + alert
                : "rejected the TLS handshake: " + alert;
    }
}
