package io.raftmq.broker.request.routing;

import com.google.protobuf.Message;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.ForwardRequest;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import io.raftmq.meta.model.Endpoint;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Sends a front end's request to another node, which serves it on behalf of the same user and client id. Thread-safe. */
final class Forwarder {
    /** Long polls and large reads have other links, so that they do not hold up short requests. */
    private static final int MAX_SHORT_LINKS = 8;

    private final PeerLinks links;
    private final Access access;
    private final int loops;
    private final Map<Endpoint, PollLinks> polls = new ConcurrentHashMap<>();

    Forwarder(PeerLinks links, Access access) {
        this.links = links;
        this.access = access;
        this.loops = links.loopCount();
    }

    <T extends Message> CompletableFuture<Response<T>> forward(
            Endpoint to, Caller caller, Request<T> request, Target target, long creditBytes) {
        Principal user = caller.session().principal();
        // Only the name is forwarded, so the credentials are checked here.
        if (user == null ? access.modeOf(caller.session()) == Access.Mode.REQUIRE : user.in(access.image()) == null) {
            return CompletableFuture.failedFuture(new CallFailedException(
                    ErrorCode.UNAUTHENTICATED, "the client is not authenticated, or its user was deleted or changed"));
        }
        ForwardRequest.Builder fields = ForwardRequest.newBuilder()
                .setApi(request.api().id())
                .setHeader(request.header().toByteString())
                .setClientId(caller.clientId())
                .setAddress(caller.origin())
                .setCreditBytes(creditBytes)
                .setUser(user == null ? "" : user.name())
                .setAnonymousAllowed(user == null && access.modeOf(caller.session()) != access.mode());
        if (user != null && !user.person().isEmpty()) {
            // A node of release 0.4.0 records only the address, as text.
            fields.setPerson(user.person())
                    .setPersonAddress(caller.origin())
                    .setAddress(caller.origin() + " (" + Printable.line(user.person()) + ")");
        }
        int shortLink = shortLink(target, loops);
        if (expires(request.api())) {
            return links.forwardExpiring(to, shortLink, request.api(), fields, request.payload(), request.timeout());
        }
        ForwardRequest header = fields.build();
        Duration timeout = request.timeout().plusMillis(target.waitMs());
        if (target.waitMs() == 0 && creditBytes <= BudgetedRead.MAX_CREDIT) {
            return links.forward(to.host(), to.port(), shortLink, request.api(), header, request.payload(), timeout);
        }
        PollLinks open = polls.computeIfAbsent(to, node -> new PollLinks());
        int link = open.take();
        if (link < 0) {
            return CompletableFuture.failedFuture(new CallFailedException(
                    ErrorCode.BUSY,
                    PollLinks.MAX_POLLS + " long polls are forwarded to " + to + "; spread consumers over more nodes"));
        }
        CompletableFuture<Response<T>> poll = links.forward(
                to.host(), to.port(), MAX_SHORT_LINKS + 1 + link, request.api(), header, request.payload(), timeout);
        var unused = poll.whenComplete((response, thrown) -> open.release(link));
        return poll;
    }

    /** One link for every two event loops, numbered from 1. A partition always takes the same, so its requests keep their order. */
    static int shortLink(Target target, int loops) {
        int count = Math.max(1, Math.min(MAX_SHORT_LINKS, loops / 2));
        return 1 + Math.floorMod(target.topicUid() + target.partition(), count);
    }

    /** An application's commit, recall or skip is still wanted when it arrives late. */
    private static boolean expires(ApiKey<?, ?> api) {
        return api == ApiKey.PRODUCE
                || (api.isAudited()
                        && api != ApiKey.END_TRANSACTION
                        && api != ApiKey.CANCEL_TIMER
                        && api != ApiKey.SKIP_MESSAGE);
    }

    void measure(LimitUsage usage, int nodeId) {
        polls.forEach((to, open) -> usage.add(
                Limit.FORWARDED_POLLS,
                open.used(),
                PollLinks.MAX_POLLS,
                () -> "the link from node " + nodeId + " to " + to));
    }
}
