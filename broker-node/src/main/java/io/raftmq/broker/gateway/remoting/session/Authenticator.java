package io.raftmq.broker.gateway.remoting.session;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import org.jspecify.annotations.Nullable;

/** Determines the user of a request. */
final class Authenticator {
    private final Access access;

    Authenticator(Access access) {
        this.access = access;
    }

    /**
     * @return null for an anonymous request, where the node allows those
     * @throws RefusedException if the request may not be served
     */
    @Nullable
    Principal authenticate(Command request) {
        if (access.mode() == Access.Mode.REQUIRE) {
            throw new RefusedException(
                    ResponseCode.NO_PERMISSION,
                    "this cluster requires authentication; request " + request.code() + " is refused");
        }
        return null;
    }
}
