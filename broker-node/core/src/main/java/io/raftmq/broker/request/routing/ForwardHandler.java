package io.raftmq.broker.request.routing;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.access.Session;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.net.ForwardExpiry;
import io.raftmq.broker.net.RequestHandler;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.ForwardRequest;

/**
 * FORWARD: serves a partition request that another node received, with the permissions and quotas of the original client. A request
 * for the metadata group runs as that node, which has authorized and audited it.
 */
public final class ForwardHandler implements ApiHandler<ForwardRequest> {
    private final RequestHandler dispatcher;
    private final Access access;

    public ForwardHandler(RequestHandler dispatcher, Access access) {
        this.dispatcher = dispatcher;
        this.access = access;
    }

    @Override
    public void handle(Call call, ForwardRequest request) {
        ApiKey<?, ?> api = ApiKey.of(request.getApi());
        if (api == null || !(api.isForPartitionLeader() || api.isPassedOn())) {
            call.fail(ErrorCode.UNKNOWN_API, "API " + request.getApi() + " cannot be forwarded to this node");
            return;
        }
        Failure expired = ForwardExpiry.refusal(request, ForwardExpiry.clockMs());
        if (expired != null) {
            call.fail(expired);
            return;
        }
        Session session = new Session();
        String user = request.getUser();
        if (!user.isEmpty() && access.mode() != Access.Mode.OFF) {
            session.ended(new Principal(user, access.verifier(user, access.image()), request.getPerson()));
        } else if (request.getAnonymousAllowed() && access.mode() == Access.Mode.REQUIRE) {
            session.useMode(Access.Mode.ACCEPT);
        }
        dispatcher.handle(new ForwardedCall(call, api, request, session));
    }
}
