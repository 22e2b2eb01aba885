package io.raftmq.client.wire.scram;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.CharBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The arithmetic of SCRAM-SHA-256, and its bounds. */
public final class Scram {
    /** The least that RFC 7677 allows. */
    public static final int LEAST_ITERATIONS = 4_096;
    /** What a server may ask of a client at most: some tenths of a second. */
    public static final int MOST_ITERATIONS = 200_000;
    /** For new passwords. */
    public static final int ITERATIONS = 16_384;
    /** Bytes of every key. */
    public static final int KEY_BYTES = 32;

    private static final int SALT_BYTES = 16;
    private static final int NONCE_BYTES = 18;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Scram() {}

    /** What a client can prove a password with. Dear on purpose: not for event loops. */
    public static byte[] saltedPassword(char[] password, byte[] salt, int iterations) {
        char[] normal = normalized(password);
        PBEKeySpec spec = new PBEKeySpec(normal, salt, iterations, KEY_BYTES * 8);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not provide PBKDF2 with SHA-256", e);
        } finally {
            spec.clearPassword();
            Arrays.fill(normal, '\0');
        }
    }

    /** What a server keeps of a new password. Dear, as {@link #saltedPassword}. */
    public static Verifier newVerifier(char[] password) {
        byte[] salt = random(SALT_BYTES);
        return Verifier.of(saltedPassword(password, salt, ITERATIONS), salt, ITERATIONS);
    }

    /** Text that nobody has used before. */
    static String newNonce() {
        return Base64.getEncoder().encodeToString(random(NONCE_BYTES));
    }

    static byte[] random(int length) {
        byte[] bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    static byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not provide HMAC with SHA-256", e);
        }
    }

    static byte[] hash(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not provide SHA-256", e);
        }
    }

    static byte[] xor(byte[] one, byte[] other) {
        byte[] result = one.clone();
        for (int i = 0; i < result.length; i++) {
            result[i] ^= other[i];
        }
        return result;
    }

    /** Passwords beyond ASCII may be typed in several ways that look the same. ASCII is left as it is, and in no other array. */
    private static char[] normalized(char[] password) {
        return US_ASCII.newEncoder().canEncode(CharBuffer.wrap(password))
                ? password.clone()
                : Normalizer.normalize(CharBuffer.wrap(password), Normalizer.Form.NFKC)
                        .toCharArray();
    }
}
