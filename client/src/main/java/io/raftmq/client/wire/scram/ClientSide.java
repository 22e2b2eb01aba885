package io.raftmq.client.wire.scram;

import java.security.MessageDigest;
import java.util.Base64;

/** A client's side of one login: say {@link #first}, read the {@link #challenge}, {@link #answer}, {@link #check} the server. */
public final class ClientSide {
    private final String bare;
    private final String nonce;
    private String challenge = "";
    private byte[] signature = new byte[0];

    /** @param user has neither "=" nor "," in it */
    public ClientSide(String user) {
        this(user, Scram.newNonce());
    }

    ClientSide(String user, String nonce) {
        this.nonce = nonce;
        this.bare = "n=" + user + ",r=" + nonce;
    }

    /** What the password is to be salted with. */
    public record Challenge(byte[] salt, int iterations, String nonce) {}

    /** The first message. */
    public String first() {
        return "n,," + bare;
    }

    /** Reads the server's first message. */
    public Challenge challenge(String message) throws ScramException {
        Fields fields = new Fields(message);
        String both = fields.take('r');
        byte[] salt = fields.takeBytes('s');
        String iterations = fields.take('i');
        if (!both.startsWith(nonce) || both.length() == nonce.length() || salt.length == 0) {
            throw new ScramException("the server's challenge does not belong to this login");
        }
        if (!iterations.matches("[0-9]{1,7}")
                || Integer.parseInt(iterations) < Scram.LEAST_ITERATIONS
                || Integer.parseInt(iterations) > Scram.MOST_ITERATIONS) {
            throw new ScramException("the server requests " + iterations + " iterations; the allowed range is "
                    + Scram.LEAST_ITERATIONS + " to " + Scram.MOST_ITERATIONS);
        }
        challenge = message;
        return new Challenge(salt, Integer.parseInt(iterations), both);
    }

    /** The second message, with the proof that the password is known. */
    public String answer(Challenge to, byte[] saltedPassword) {
        String withoutProof = "c=biws,r=" + to.nonce();
        String all = bare + "," + challenge + "," + withoutProof;
        byte[] clientKey = Scram.hmac(saltedPassword, "Client Key");
        byte[] proof = Scram.xor(clientKey, Scram.hmac(Scram.hash(clientKey), all));
        signature = Scram.hmac(Scram.hmac(saltedPassword, "Server Key"), all);
        return withoutProof + ",p=" + Base64.getEncoder().encodeToString(proof);
    }

    /** Reads the server's last message: throws unless the server knows the user too. */
    public void check(String message) throws ScramException {
        byte[] theirs = new Fields(message).takeBytes('v');
        if (signature.length == 0 || !MessageDigest.isEqual(signature, theirs)) {
            throw new ScramException("server authentication failed: the server does not know the password");
        }
    }
}
