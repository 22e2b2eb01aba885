package io.raftmq.client.wire.scram;

import java.security.MessageDigest;
import java.util.Base64;

/** A server's side of one login: read who it is, send the {@link #challenge}, check the answer. */
public final class ServerSide {
    private final String user;
    private final Verifier verifier;
    private final String bare;
    private final String nonce;
    private final String challenge;

    private ServerSide(String user, Verifier verifier, String bare, String nonce) {
        this.user = user;
        this.verifier = verifier;
        this.bare = bare;
        this.nonce = nonce;
        this.challenge = "r=" + nonce + ",s="
                + Base64.getEncoder().encodeToString(verifier.salt().toByteArray()) + ",i=" + verifier.iterations();
    }

    /** Finds what is kept of a user's password; for an unknown one, something that nobody can tell from it. */
    @FunctionalInterface
    public interface Verifiers {
        Verifier of(String user);
    }

    /** Reads a client's first message. */
    public static ServerSide begin(String message, Verifiers verifiers) throws ScramException {
        return begin(message, verifiers, Scram.newNonce());
    }

    static ServerSide begin(String message, Verifiers verifiers, String own) throws ScramException {
        Fields fields = new Fields(message);
        fields.expect("n");
        fields.expect("");
        String user = fields.take('n');
        String theirs = fields.take('r');
        if (user.isEmpty() || theirs.isEmpty()) {
            throw new ScramException("the login lacks a user or a nonce");
        }
        return new ServerSide(user, verifiers.of(user), "n=" + user + ",r=" + theirs, theirs + own);
    }

    /** Who wants to log in. */
    public String user() {
        return user;
    }

    /** What the answer is checked with. */
    public Verifier verifier() {
        return verifier;
    }

    /** The server's first message. */
    public String challenge() {
        return challenge;
    }

    /**
     * Reads the client's answer.
     *
     * @return the server's last message, with its own proof
     * @throws ScramException if the client does not know the password
     */
    public String check(String answer) throws ScramException {
        Fields fields = new Fields(answer);
        fields.expect("c=biws");
        fields.expect("r=" + nonce);
        byte[] proof = fields.takeBytes('p');
        byte[] storedKey = verifier.storedKey().toByteArray();
        String all = bare + "," + challenge + ",c=biws,r=" + nonce;
        if (proof.length != Scram.KEY_BYTES
                || !MessageDigest.isEqual(storedKey, Scram.hash(Scram.xor(proof, Scram.hmac(storedKey, all))))) {
            throw new ScramException("wrong password");
        }
        byte[] signature = Scram.hmac(verifier.serverKey().toByteArray(), all);
        return "v=" + Base64.getEncoder().encodeToString(signature);
    }
}
