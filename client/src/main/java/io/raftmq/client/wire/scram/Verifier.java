package io.raftmq.client.wire.scram;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;

/**
 * What a server keeps of a password. It tells who knows the password; whoever steals it can neither log in with it nor read
 * the password from it, only try passwords at the price of so many iterations each.
 *
 * @param salt makes equal passwords look different
 * @param storedKey a client's proof is checked with it
 * @param serverKey the server proves itself with it
 */
public record Verifier(ByteString salt, int iterations, ByteString storedKey, ByteString serverKey) {

    static Verifier of(byte[] saltedPassword, byte[] salt, int iterations) {
        return new Verifier(
                ByteString.copyFrom(salt),
                iterations,
                ByteString.copyFrom(Scram.hash(Scram.hmac(saltedPassword, "Client Key"))),
                ByteString.copyFrom(Scram.hmac(saltedPassword, "Server Key")));
    }

    /** Whether this was made from that password. Slow on purpose: not for event loops. */
    public boolean matches(char[] password) {
        byte[] saltBytes = salt.toByteArray();
        Verifier tried = of(Scram.saltedPassword(password, saltBytes, iterations), saltBytes, iterations);
        return MessageDigest.isEqual(tried.storedKey.toByteArray(), storedKey.toByteArray());
    }

    /** Without its content: that belongs in no log. */
    @Override
    public String toString() {
        return "Verifier[" + iterations + " iterations]";
    }
}
