package io.raftmq.broker.gateway.remoting.session;

import com.google.protobuf.ByteString;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.access.SecretSeal;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RequestSigner;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.User;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/** A user's signing secret that a connection has proved to know. Not thread-safe. */
final class SigningKey {
    /** Stands in for a missing secret, so that checking an unknown user takes the same work. Never accepted. */
    private static final byte[] DECOY = new byte[32];

    private final SecretSeal seal;
    private final String user;
    private final byte[] secret;
    private final RequestSigner signer;
    private ByteString sealed;

    private SigningKey(SecretSeal seal, User user, byte[] secret, RequestSigner signer) {
        this.seal = seal;
        this.user = user.name();
        this.secret = secret;
        this.signer = signer;
        this.sealed = user.sealedSecret();
    }

    /** The key that signed the request; null if the user is unknown or has no secret, or the signature is wrong. */
    static @Nullable SigningKey provedBy(Command request, SecretSeal seal, MetadataImage image) {
        User user = image.users().get(request.text(RequestSigner.ACCESS_KEY, ""));
        byte[] secret = user == null ? null : seal.open(user.name(), user.sealedSecret());
        RequestSigner signer = new RequestSigner(secret == null ? DECOY : secret);
        return signer.verifies(request) && user != null && secret != null
                ? new SigningKey(seal, user, secret, signer)
                : null;
    }

    boolean isNamedBy(Command request) {
        return user.equals(request.fields().get(RequestSigner.ACCESS_KEY));
    }

    boolean signed(Command request) {
        return signer.verifies(request);
    }

    /** The key's user; null if the user has been deleted or no longer has this secret. */
    @Nullable
    Principal owner(MetadataImage image) {
        User now = image.users().get(user);
        if (now == null) {
            return null;
        }
        if (!now.sealedSecret().equals(sealed)) {
            if (!MessageDigest.isEqual(secret, seal.open(user, now.sealedSecret()))) {
                return null;
            }
            sealed = now.sealedSecret();
        }
        return new Principal(user, now.verifier());
    }
}
