package io.raftmq.broker.gateway.remoting.session;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.store.threads.Periodic;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits a connection that has not yet met the node's requirements for TLS and authentication, and closes one whose user has
 * been revoked. Owned by the connection's event loop.
 */
final class Admission {
    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);
    private static final int LOGIN_SECONDS = 10;

    /** How long an allowed unsigned route request keeps its connection open. Clients poll every 30 s. */
    private static final int ROUTE_SECONDS = 90;

    private static final int SMALL_FRAME = 64 << 10;

    /** What a connection may send in small requests before it is admitted, counted as for the request memory. */
    private static final int SMALL_REQUESTS_BYTES = 512 << 10;

    private final Shared shared;
    private final ClientConnection connection;
    private final Authenticator authenticator;

    private final boolean tlsRequired;
    private long smallBytes;
    private long largeBytes;
    private int secondsLeft = LOGIN_SECONDS;
    private boolean routed;

    /** What all connections of a node share. Thread-safe. */
    static final class Shared {
        private static final long LOG_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);
        private static final int SHARE_OF_REQUEST_MEMORY = 4;

        private final Access access;

        private final boolean unsignedRoutes;
        private final long maxLargeBytes;
        private long largeBytes;
        private long loggedNanos = System.nanoTime() - LOG_EVERY_NANOS;

        Shared(GatewayServices node) {
            access = node.access();
            unsignedRoutes = node.config().startupValues().flag(Setting.ROCKETMQ_UNSIGNED_ROUTES);

            maxLargeBytes = node.server().memory().bound() / SHARE_OF_REQUEST_MEMORY;
        }

        private synchronized boolean reserve(int bytes) {
            if (largeBytes > 0 && largeBytes + bytes > maxLargeBytes) {
                return false;
            }
            largeBytes += bytes;
            return true;
        }

        private synchronized void release(long bytes) {
            largeBytes -= bytes;
        }

        private synchronized boolean mayLog() {
            boolean due = System.nanoTime() - loggedNanos >= LOG_EVERY_NANOS;
            if (due) {
                loggedNanos = System.nanoTime();
            }
            return due;
        }
    }

    Admission(Shared shared, ClientConnection connection) {
        this.shared = shared;
        this.connection = connection;
        this.authenticator = new Authenticator(shared.access, connection);
        this.tlsRequired = connection.listener().tls().mode().equals("require");
        if (tlsRequired || connection.accessMode() != Access.Mode.OFF) {
            Periodic check = Periodic.start(connection.loop(), this::check, 1, 1, TimeUnit.SECONDS);
            connection.onClose(() -> {
                check.cancel();
                releaseLarge();
            });
        }
    }

    /**
     * Called before a frame is buffered. A signature covers the body and a producer's first request may be a large message, so
     * large frames are read before the login too, but within a small budget for the whole node.
     *
     * @return null if the frame may be buffered
     */
    @Nullable
    RefusedException begin(int frameBytes) {
        if (lacksTls()) {
            return refusePlaintext();
        }
        if (frameBytes <= SMALL_FRAME || !authenticator.needsLogin()) {
            return null;
        }
        if (!connection.isOpen() || !shared.reserve(frameBytes)) {
            return new RefusedException(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "too many large requests are arriving on connections that are not authenticated yet; retry later");
        }
        largeBytes += frameBytes;
        secondsLeft = Math.min(secondsLeft, LOGIN_SECONDS);
        return null;
    }

    /** Counts a request that has arrived. Returns false, and closes the connection, if it has sent too many without a login. */
    boolean count(int frameBytes, int memoryBytes) {
        if (isAdmitted()) {
            return true;
        }
        smallBytes += frameBytes <= SMALL_FRAME ? memoryBytes : 0;
        if (smallBytes > SMALL_REQUESTS_BYTES) {
            connection.close();
        }
        return smallBytes <= SMALL_REQUESTS_BYTES;
    }

    /** See {@link Authenticator#authenticate}. */
    CompletableFuture<Optional<Principal>> authenticate(Command request) {
        if (shared.unsignedRoutes && request.code() == Authenticator.ROUTE && !Authenticator.isSigned(request)) {
            routed = true;
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Optional<Principal>> user = authenticator.authenticate(request);
        if (isAdmitted()) {
            releaseLarge();
        }
        return user;
    }

    private void check() {
        // A connection that holds a part of the budget for large frames must still log in.
        if (routed && largeBytes == 0) {
            routed = false;
            smallBytes = 0;
            secondsLeft = ROUTE_SECONDS;
        }
        if (isAdmitted()) {
            releaseLarge();
        }
        if (authenticator.isRevoked() || (!isAdmitted() && --secondsLeft <= 0)) {
            connection.close();
        }
    }

    private boolean isAdmitted() {
        return !authenticator.needsLogin() && !lacksTls();
    }

    private boolean lacksTls() {
        return tlsRequired && !connection.isEncrypted();
    }

    /** Clients report a refused route request only as a missing route, so the node logs the reason too. */
    private RefusedException refusePlaintext() {
        String why = "this node accepts only TLS connections ("
                + connection.listener().key(Setting.CLIENT_TLS)
                + "=require); call setUseTLS(true) on the client, or start" + " it with -Dtls.enable=true";
        if (shared.mayLog()) {
            LOG.warn("refused the RocketMQ client at {}: {}", connection, why);
        }
        return new RefusedException(ResponseCode.NO_PERMISSION, why);
    }

    private void releaseLarge() {
        if (largeBytes > 0) {
            shared.release(largeBytes);
            largeBytes = 0;
        }
    }
}
