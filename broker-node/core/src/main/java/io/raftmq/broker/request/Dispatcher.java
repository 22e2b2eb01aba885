package io.raftmq.broker.request;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.net.RequestHandler;
import io.raftmq.broker.request.audit.AuditLog;
import io.raftmq.broker.request.common.ApiTable;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MalformedException;
import java.net.InetAddress;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings each request to its api's handler, and turns whatever a handler throws into a typed answer. Requests between
 * nodes are taken from the cluster's addresses only. Thread-safe.
 */
public final class Dispatcher implements RequestHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
    private static final int RETRY_NOT_READY_MS = 100;
    /** A node's name may stand for another address since a moment. */
    private static final int RETRY_UNKNOWN_ADDRESS_MS = 1_000;

    private final Predicate<InetAddress> isNode;
    private final Guard guard;
    private volatile ApiTable table;
    private volatile @Nullable AuditLog audit;

    /**
     * @param first what is answered until {@link #serve} is called
     * @param isNode whether a node of the cluster may call from there
     * @param access who may have what
     */
    public Dispatcher(ApiTable first, Predicate<InetAddress> isNode, Access access) {
        this.table = first;
        this.isNode = isNode;
        this.guard = new Guard(access);
    }

    /** From now on requests are answered by {@code next}. */
    public void serve(ApiTable next) {
        table = next;
    }

    /** From now on administrative changes are recorded there. */
    public void audit(AuditLog log) {
        audit = log;
    }

    @Override
    public boolean isNode(InetAddress address) {
        return isNode.test(address);
    }

    @Override
    public boolean isStranger(Caller connection) {
        return guard.isStranger(connection.session());
    }

    @Override
    public void handle(Call call) {
        ApiKey<?, ?> api = call.api();
        if (api == null) {
            call.fail(
                    ErrorCode.UNKNOWN_API,
                    "unknown API " + call.apiId() + "; this broker may be older than the client");
            return;
        }
        if (call.caller().session().isFenced() && api != ApiKey.HANDSHAKE && api != ApiKey.AUTHENTICATE) {
            call.fail(ErrorCode.FENCED, "a recovery from a lost majority has separated the calling node from this one");
            return;
        }
        if (api.isBetweenNodes() && !isNode.test(call.caller().address())) {
            call.fail(Failures.of(
                    ErrorCode.NOT_READY,
                    api + " is only for nodes, and " + call.caller().address().getHostAddress()
                            + " is not a known node address: see cluster.join-from",
                    RETRY_UNKNOWN_ADDRESS_MS));
            return;
        }
        Consumer<Call> handler = table.handler(api);
        if (handler == null) {
            call.fail(Failures.of(ErrorCode.NOT_READY, "the node is starting or stopping", RETRY_NOT_READY_MS));
            return;
        }
        attempt(api, call, () -> {
            guard.check(api, call);
            if (guard.isToCatchUp(api, call)) {
                guard.onceCaughtUp(
                        api,
                        call,
                        () -> attempt(api, call, () -> {
                            guard.check(api, call);
                            handler.accept(wrapped(api, call));
                        }));
            } else {
                handler.accept(wrapped(api, call));
            }
        });
    }

    private Call wrapped(ApiKey<?, ?> api, Call call) {
        return api.isForPartitionLeader() ? new PartitionCall(audited(api, call)) : audited(api, call);
    }

    private Call audited(ApiKey<?, ?> api, Call call) {
        AuditLog log = audit;
        return log == null || isPassedOn(call.caller()) ? call : log.watch(api, call);
    }

    /** A node that passes a request on in its own name has recorded it. Any client can claim to be a node, so that is checked. */
    private boolean isPassedOn(Caller caller) {
        if (!caller.isFromNode() || caller.isForwarded()) {
            return false;
        }
        Principal user = caller.session().principal();
        return user == null ? isNode.test(caller.address()) : user.isNode();
    }

    private void attempt(ApiKey<?, ?> api, Call call, Runnable work) {
        try {
            work.run();
        } catch (MalformedException e) {
            call.fail(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        } catch (InvalidRequestException e) {
            if (e.code() == ErrorCode.FORBIDDEN) {
                guard.refuse(api, call, e);
            } else {
                call.fail(e.code(), String.valueOf(e.getMessage()));
            }
        } catch (RuntimeException e) {
            LOG.error("{}: unexpected error", call, e);
            call.failForFault();
        }
    }
}
