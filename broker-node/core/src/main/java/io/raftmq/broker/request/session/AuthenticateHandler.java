package io.raftmq.broker.request.session;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.access.Session;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AuthenticateRequest;
import io.raftmq.client.wire.proto.AuthenticateResponse;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.client.wire.scram.ScramException;
import io.raftmq.client.wire.scram.ServerSide;
import io.raftmq.meta.model.MetadataImage;

/** AUTHENTICATE: has a client prove that it knows a password. Each connection has one try. */
final class AuthenticateHandler implements ApiHandler<AuthenticateRequest> {
    private static final int RETRY_MS = 100;

    private final Access access;

    AuthenticateHandler(Access access) {
        this.access = access;
    }

    @Override
    public void handle(Call call, AuthenticateRequest request) {
        String message = request.getMessage();
        if (access.modeOf(call.caller().session()) == Access.Mode.OFF) {
            call.fail(
                    ErrorCode.UNKNOWN_API,
                    access.mode() != Access.Mode.OFF
                            ? "authentication is off on this listener: connect without credentials"
                            : "authentication is off on this node: connect without credentials, or set access=accept on the node");
            return;
        }
        Session session = call.caller().session();
        ServerSide login = session.login();
        if (login != null) {
            prove(call, session, login, message);
        } else {
            InvalidRequestException.require(session.isFresh(), "a connection can log in only once");
            challenge(call, session, message);
        }
    }

    private void challenge(Call call, Session session, String message) {
        MetadataImage image = access.image();
        try {
            ServerSide login = ServerSide.begin(message, user -> access.verifier(user, image));
            if (access.canTell(login.user())) {
                session.proving(login);
                send(login.challenge(), login.user(), call);
            } else {
                session.ended(null);
                call.fail(Failures.of(
                        ErrorCode.NOT_READY, "the node is starting and has not loaded its users yet", RETRY_MS));
            }
        } catch (ScramException e) {
            session.ended(null);
            call.fail(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        }
    }

    /** The nodes' key is too long to be guessed, and they must find each other whoever else is at their address. */
    private void send(String challenge, String user, Call call) {
        if (user.equals(ClusterKey.USER)) {
            call.answer(answer(challenge));
        } else {
            var unused = access.logins()
                    .admit(call.caller().address(), call.caller()::later)
                    .thenRun(() -> call.answer(answer(challenge)));
        }
    }

    private void prove(Call call, Session session, ServerSide login, String message) {
        try {
            String proof = login.check(message);
            session.ended(new Principal(login.user(), login.verifier()));
            access.counters().loggedIn();
            call.answer(answer(proof));
        } catch (ScramException wrong) {
            session.ended(null);
            var unused = access.logins()
                    .penalize(call.caller().address(), call.caller()::later, call::isOpen)
                    .thenAccept(confirmed -> refuse(call, login, confirmed));
        }
    }

    private void refuse(Call call, ServerSide login, boolean confirmed) {
        if (!call.isOpen()) {
            access.counters().failed(login.user(), call.caller().address());
            call.abandon();
        } else if (confirmed && access.verifier(login.user(), access.image()).equals(login.verifier())) {
            access.counters().failed(login.user(), call.caller().address());
            call.fail(ErrorCode.UNAUTHENTICATED, "wrong user or password");
        } else {
            call.fail(Failures.of(
                    ErrorCode.NOT_READY,
                    confirmed
                            ? "this node had not applied the latest user change; retry the login"
                            : "wrong user or password as far as this node knows; it cannot reach a metadata leader to confirm that",
                    RETRY_MS));
        }
    }

    private static AuthenticateResponse answer(String message) {
        return AuthenticateResponse.newBuilder().setMessage(message).build();
    }
}
