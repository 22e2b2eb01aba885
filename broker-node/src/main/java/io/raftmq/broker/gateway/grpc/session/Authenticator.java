package io.raftmq.broker.gateway.grpc.session;

import io.netty.channel.EventLoop;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.User;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Determines the user of each call of one connection. Owned by the connection's event loop.
 *
 * <p>A user's first valid signature counts as a login. A wrong one is refused after a delay, during which the connection gets no
 * other try. A guesser need not wait for that refusal, so for a while valid logins from the same address are delayed too.
 */
final class Authenticator {
    static final CompletableFuture<Optional<Principal>> ANONYMOUS = CompletableFuture.completedFuture(Optional.empty());

    private static final int DELAY_MS = 500;
    /** Stands in for a missing secret, so that checking an unknown user takes the same work. Never accepted. */
    private static final byte[] DECOY = new byte[32];

    private final Access access;
    private final InetAddress address;
    private final EventLoop loop;
    /** The users who have logged in, as they were then. */
    private final Map<String, User> loggedIn = new HashMap<>();

    private final Queue<Login> waiting = new ArrayDeque<>();
    private @Nullable Accepted last;

    private record Login(Signature signature, BooleanSupplier open, CompletableFuture<Optional<Principal>> user) {}

    /** Headers change once a second, so most calls need no HMAC. */
    private record Accepted(
            String authorization, String dateTime, User as, CompletableFuture<Optional<Principal>> user) {}

    Authenticator(Access access, InetAddress address, EventLoop loop) {
        this.access = access;
        this.address = address;
        this.loop = loop;
    }

    /** @return empty for an anonymous call, where the node allows those */
    CompletableFuture<Optional<Principal>> authenticate(
            @Nullable String authorization, @Nullable String dateTime, BooleanSupplier open) {
        Accepted known = last;
        if (known != null
                && known.authorization.equals(authorization)
                && known.dateTime.equals(dateTime)
                && known.as.equals(access.image().users().get(known.as.name()))) {
            return known.user;
        }
        Signature signature;
        try {
            signature = Signature.parse(authorization, dateTime, Instant.now());
        } catch (StatusException malformed) {
            access.counters().forbidden();
            return CompletableFuture.failedFuture(malformed);
        }
        if (signature == null) {
            return anonymous();
        }
        User user = loggedIn.containsKey(signature.user()) ? provedBy(signature, access.image()) : null;
        if (user != null) {
            last = new Accepted(
                    Objects.requireNonNull(authorization),
                    signature.dateTime(),
                    user,
                    CompletableFuture.completedFuture(principal(user)));
            return last.user;
        }
        Login login = new Login(signature, open, new CompletableFuture<>());
        if (waiting.size() > 1) {
            dropCancelled();
        }
        waiting.add(login);
        if (waiting.size() == 1) {
            logInNext();
        }
        return login.user;
    }

    /** Whether a user who logged in has since been deleted or lost that secret. Called once a second. */
    boolean isRevoked() {
        last = null;
        for (Map.Entry<String, User> entry : loggedIn.entrySet()) {
            User now = access.image().users().get(entry.getKey());
            if (now == null
                    || (!now.sealedSecret().equals(entry.getValue().sealedSecret())
                            && !MessageDigest.isEqual(secret(now), secret(entry.getValue())))) {
                return true;
            }
            entry.setValue(now);
        }
        return false;
    }

    private CompletableFuture<Optional<Principal>> anonymous() {
        if (access.mode() != Access.Mode.REQUIRE) {
            return ANONYMOUS;
        }
        access.counters().forbidden();
        return CompletableFuture.failedFuture(
                new StatusException(
                        Code.UNAUTHORIZED,
                        "this cluster requires signed calls: give the client a user's name and signing secret as its credentials"));
    }

    /** Keeps the queue within the connection's limit of open calls. The first is being decided. */
    private void dropCancelled() {
        Iterator<Login> logins = waiting.iterator();
        logins.next();
        while (logins.hasNext()) {
            if (!logins.next().open.getAsBoolean()) {
                logins.remove();
            }
        }
    }

    private void logInNext() {
        while (!waiting.isEmpty()) {
            Signature signature = waiting.element().signature;
            User user = provedBy(signature, access.image());
            if (user == null) {
                access.wrongPasswords().cameFrom(address);
            }
            if (user == null
                    || (!loggedIn.containsKey(user.name())
                            && access.wrongPasswords().cameLatelyFrom(address))) {
                var unused = loop.schedule(() -> conclude(signature, user != null), DELAY_MS, TimeUnit.MILLISECONDS);
                return;
            }
            accept(user);
        }
    }

    /** The user or the secret may be so new that only the metadata leader knows it. */
    private void conclude(Signature signature, boolean valid) {
        CompletableFuture<MetadataImage> newest =
                valid ? CompletableFuture.completedFuture(access.image()) : access.newest();
        var unused = newest.whenCompleteAsync(
                (image, thrown) -> {
                    User user = provedBy(signature, access.image());
                    if (user != null) {
                        accept(user);
                    } else {
                        access.counters().failed(signature.user(), address);
                        refuse(signature, thrown == null);
                    }
                    dropCancelledAndGoOn();
                },
                loop);
    }

    private void dropCancelledAndGoOn() {
        waiting.removeIf(login -> !login.open.getAsBoolean());
        logInNext();
    }

    private void accept(User user) {
        if (loggedIn.putIfAbsent(user.name(), user) == null) {
            access.counters().loggedIn();
        }
        waiting.remove().user.complete(principal(user));
    }

    /** Also refuses the waiting calls with the same signature, which are no further guesses. */
    private void refuse(Signature signature, boolean confirmed) {
        StatusException refusal = confirmed
                ? new StatusException(
                        Code.UNAUTHORIZED,
                        "wrong access key or signature; the access key is a user's name, and the secret is that user's signing secret, not the password")
                : new StatusException(
                        Code.HA_NOT_AVAILABLE,
                        "the signature matches no user that this node knows, and the metadata leader did not confirm that in time; retry later");
        List<Login> same = waiting.stream()
                .filter(login -> login.signature.equals(signature))
                .toList();
        waiting.removeIf(login -> login.signature.equals(signature));
        same.forEach(login -> login.user.completeExceptionally(refusal));
    }

    private @Nullable User provedBy(Signature signature, MetadataImage image) {
        User user = image.users().get(signature.user());
        byte[] secret = user == null ? null : secret(user);
        return signature.isMadeWith(secret == null ? DECOY : secret) && secret != null ? user : null;
    }

    private byte @Nullable [] secret(User user) {
        return access.seal().open(user.name(), user.sealedSecret());
    }

    private static Optional<Principal> principal(User user) {
        return Optional.of(new Principal(user.name(), user.verifier()));
    }
}
