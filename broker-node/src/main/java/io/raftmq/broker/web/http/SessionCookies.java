package io.raftmq.broker.web.http;

import io.raftmq.broker.access.Principal;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.User;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Login cookies: {@code user:expiry:signature}. The keys derive from the cluster key, so every node accepts a cookie, and the
 * signature covers the password's verifier, so a new password voids it. Immutable.
 */
final class SessionCookies {
    static final String NAME = "raftmq_session";
    static final Duration LIFETIME = Duration.ofHours(12);

    private final List<byte[]> keys;

    /** @param keys the first signs, and all are accepted */
    SessionCookies(List<byte[]> keys) {
        this.keys = keys;
    }

    String issue(Principal user, long nowMs) {
        String claim = user.name() + ":" + (nowMs + LIFETIME.toMillis());
        return claim + ":" + sign(keys.get(0), claim, user);
    }

    /** Null if the cookie is not valid. */
    @Nullable
    Principal verify(String cookie, MetadataImage image, long nowMs) {
        String[] parts = cookie.split(":", -1);
        User user = parts.length == 3 ? image.users().get(parts[0]) : null;
        if (user == null || !parts[1].matches("[0-9]{1,18}") || Long.parseLong(parts[1]) <= nowMs) {
            return null;
        }
        Principal claimed = new Principal(user.name(), user.verifier());
        byte[] signature = parts[2].getBytes(StandardCharsets.UTF_8);
        boolean signed = keys.stream()
                .anyMatch(key -> MessageDigest.isEqual(
                        sign(key, parts[0] + ":" + parts[1], claimed).getBytes(StandardCharsets.UTF_8), signature));
        return signed ? claimed : null;
    }

    /** The value of {@code Set-Cookie}; an empty cookie deletes it. */
    static String header(String cookie, boolean secure) {
        return NAME + "=" + cookie + "; Path=/; Max-Age=" + (cookie.isEmpty() ? 0 : LIFETIME.toSeconds())
                + "; HttpOnly; SameSite=Strict" + (secure ? "; Secure" : "");
    }

    /** A keyed hash under which a checked password can be remembered. */
    String fingerprint(String secret) {
        return hmac(keys.get(0), "password " + secret);
    }

    private static String sign(byte[] key, String claim, Principal user) {
        return hmac(
                key,
                "cookie " + claim + ":"
                        + HexFormat.of().formatHex(user.verifier().storedKey().toByteArray()));
    }

    private static String hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not provide HMAC with SHA-256", e);
        }
    }
}
