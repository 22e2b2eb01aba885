package io.raftmq.broker.request.routing;

import com.google.protobuf.Message;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ForwardRequest;
import io.raftmq.meta.model.Endpoint;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends a front end's request to another node, which serves it on behalf of the same user and client id. Thread-safe. */
final class Forwarder {
    /** Long polls have links of their own, so that they cannot use up the places of short requests. */
    private static final int POLL_LINKS = 8;

    private static final int SHORT_LINK = 1;

    private final PeerLinks links;
    private final Access access;
    private final AtomicInteger nextPoll = new AtomicInteger();

    Forwarder(PeerLinks links, Access access) {
        this.links = links;
        this.access = access;
    }

    <T extends Message> CompletableFuture<Response<T>> forward(
            Endpoint to, Caller caller, Request<T> request, Target target) {
        Principal user = caller.session().principal();
        // Only the name is forwarded, so the credentials are checked here.
        if (user == null ? access.modeOf(caller.session()) == Access.Mode.REQUIRE : user.in(access.image()) == null) {
            return CompletableFuture.failedFuture(new CallFailedException(
                    ErrorCode.UNAUTHENTICATED, "the client is not authenticated, or its user was deleted or changed"));
        }
        ForwardRequest header = ForwardRequest.newBuilder()
                .setApi(request.api().id())
                .setHeader(request.header().toByteString())
                .setClientId(caller.clientId())
                .setAddress(caller.origin())
                .setUser(user == null ? "" : user.name())
                .setAnonymousAllowed(user == null && access.modeOf(caller.session()) != access.mode())
                .build();
        int link = target.waitMs() == 0
                ? SHORT_LINK
                : SHORT_LINK + 1 + Math.floorMod(nextPoll.getAndIncrement(), POLL_LINKS);
        return links.forward(
                to.host(),
                to.port(),
                link,
                request.api(),
                header,
                request.payload(),
                request.timeout().plusMillis(target.waitMs()));
    }
}
