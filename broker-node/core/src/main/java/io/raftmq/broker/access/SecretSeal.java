package io.raftmq.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.raftmq.client.wire.scram.ClusterKey;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts signing secrets under the cluster key, so that a copy of the metadata does not reveal them. A sealed secret is a
 * nonce followed by the AES-256-GCM ciphertext, with the user's name as associated data. The nonce is an HMAC of name and
 * secret, so a retried request seals to the same bytes. Thread-safe.
 */
public final class SecretSeal {
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    private final List<byte[]> keys;
    private final byte[] nonceKey;

    public SecretSeal(ClusterKey key) {
        keys = key.derive("signing secret encryption");
        nonceKey = key.derive("signing secret nonce").get(0);
    }

    /** Seals under the first key of the key file. */
    public ByteString seal(String user, byte[] secret) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(nonceKey, "HmacSHA256"));
            mac.update((user + "\n").getBytes(UTF_8));
            byte[] nonce = Arrays.copyOf(mac.doFinal(secret), NONCE_BYTES);
            byte[] encrypted =
                    cipher(Cipher.ENCRYPT_MODE, keys.get(0), nonce, user).doFinal(secret);
            return ByteString.copyFrom(nonce).concat(ByteString.copyFrom(encrypted));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not provide AES-GCM", e);
        }
    }

    /** The secret; null if there is none, or if no key of the key file opens it. */
    public byte @Nullable [] open(String user, ByteString sealed) {
        if (sealed.size() <= NONCE_BYTES + TAG_BYTES) {
            return null;
        }
        for (byte[] key : keys) {
            byte[] secret = open(key, user, sealed);
            if (secret != null) {
                return secret;
            }
        }
        return null;
    }

    private static byte @Nullable [] open(byte[] key, String user, ByteString sealed) {
        try {
            return cipher(
                            Cipher.DECRYPT_MODE,
                            key,
                            sealed.substring(0, NONCE_BYTES).toByteArray(),
                            user)
                    .doFinal(sealed.substring(NONCE_BYTES).toByteArray());
        } catch (AEADBadTagException otherKey) {
            return null;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not provide AES-GCM", e);
        }
    }

    private static Cipher cipher(int mode, byte[] key, byte[] nonce, String user) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BYTES * 8, nonce));
        cipher.updateAAD(user.getBytes(UTF_8));
        return cipher;
    }
}
