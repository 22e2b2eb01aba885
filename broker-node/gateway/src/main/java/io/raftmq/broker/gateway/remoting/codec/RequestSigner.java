package io.raftmq.broker.gateway.remoting.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * RocketMQ's request signature: HMAC-SHA1 over the values of the header's fields, ordered by their names, and the body. It
 * covers neither the request code nor a time, so only TLS prevents replays. Not thread-safe.
 */
public final class RequestSigner {
    /** The field that names the user. */
    public static final String ACCESS_KEY = "AccessKey";

    public static final String SIGNATURE = "Signature";

    /** Clients up to 4.9.3 leave this field out of the signature. */
    private static final String UNIQUE_KEY_QUERY = "_UNIQUE_KEY_QUERY";

    private static final int VERSION_4_9_3 = 399;

    private final Mac mac;

    /** @param secret not empty */
    public RequestSigner(byte[] secret) {
        try {
            mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(secret, "HmacSHA1"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not provide HMAC with SHA-1", e);
        }
    }

    /** The signature that the request should carry, in Base64. */
    public String sign(Command request) {
        new TreeMap<>(request.fields()).forEach((name, value) -> {
            boolean unsigned =
                    name.equals(SIGNATURE) || (name.equals(UNIQUE_KEY_QUERY) && request.version() <= VERSION_4_9_3);
            if (!unsigned) {
                mac.update(value.getBytes(UTF_8));
            }
        });
        return Base64.getEncoder().encodeToString(mac.doFinal(request.body()));
    }

    /** Compares in constant time. */
    public boolean verifies(Command request) {
        return MessageDigest.isEqual(
                sign(request).getBytes(UTF_8), request.text(SIGNATURE, "").getBytes(UTF_8));
    }
}
