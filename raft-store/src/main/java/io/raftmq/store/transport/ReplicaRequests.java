package io.raftmq.store.transport;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseFactory;
import com.google.protobuf.Message;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes one type of request through a replica's {@link RequestGate} to its JRaft node. JRaft's own processors would look the
 * node up a second time, and might find a replica that was started after the gate of its predecessor was asked.
 */
final class ReplicaRequests<T extends Message> implements RpcProcessor<T> {
    private static final RpcResponseFactory RESPONSES = new RpcResponseFactory() {};

    /** Returns the response, or null if {@code done} sends it later. */
    private interface Handler<T> {
        @Nullable
        Message handle(Node node, T request, RpcRequestClosure done);
    }

    private final Class<T> type;
    private final Message responseType;
    private final Function<T, String> group;
    private final Function<T, String> peer;
    private final Handler<T> handler;

    private ReplicaRequests(
            Class<T> type,
            Message responseType,
            Function<T, String> group,
            Function<T, String> peer,
            Handler<T> handler) {
        this.type = type;
        this.responseType = responseType;
        this.group = group;
        this.peer = peer;
        this.handler = handler;
    }

    static RpcProcessor<RequestVoteRequest> votes() {
        return new ReplicaRequests<>(
                RequestVoteRequest.class,
                RequestVoteResponse.getDefaultInstance(),
                RequestVoteRequest::getGroupId,
                RequestVoteRequest::getPeerId,
                (node, request, done) -> request.getPreVote()
                        ? PreVotes.answer(node, request)
                        : ((RaftServerService) node).handleRequestVoteRequest(request));
    }

    static RpcProcessor<TimeoutNowRequest> timeoutNow() {
        return new ReplicaRequests<>(
                TimeoutNowRequest.class,
                TimeoutNowResponse.getDefaultInstance(),
                TimeoutNowRequest::getGroupId,
                TimeoutNowRequest::getPeerId,
                (node, request, done) -> ((RaftServerService) node).handleTimeoutNowRequest(request, done));
    }

    static RpcProcessor<InstallSnapshotRequest> snapshots() {
        return new ReplicaRequests<>(
                InstallSnapshotRequest.class,
                InstallSnapshotResponse.getDefaultInstance(),
                InstallSnapshotRequest::getGroupId,
                InstallSnapshotRequest::getPeerId,
                ReplicaRequests::installAlone);
    }

    static RpcProcessor<ReadIndexRequest> readIndex() {
        return new ReplicaRequests<>(
                ReadIndexRequest.class,
                ReadIndexResponse.getDefaultInstance(),
                ReadIndexRequest::getGroupId,
                ReadIndexRequest::getPeerId,
                (node, request, done) -> {
                    if (node.getOptions() instanceof RaftNodeOptions options && options.hasStarted()) {
                        options.readIndex().serve(request, done);
                    } else {
                        done.run(new Status(RaftError.EPERM, "this replica has not started"));
                    }
                    return null;
                });
    }

    /** JRaft lets a second request take over a running install, and then both threads use its copier. So the second is refused. */
    private static @Nullable Message installAlone(Node node, InstallSnapshotRequest request, RpcRequestClosure done) {
        InstallSnapshotResponse responseType = InstallSnapshotResponse.getDefaultInstance();
        AtomicBoolean installing = ((RaftNodeOptions) node.getOptions()).installing();
        if (!installing.compareAndSet(false, true)) {
            return RESPONSES.newResponse(responseType, RaftError.EBUSY, "another snapshot is being installed");
        }
        boolean respondsLater = false;
        try {
            Message response = ((RaftServerService) node)
                    .handleInstallSnapshot(
                            unlessApplied(node, request), new RpcRequestClosure(done.getRpcCtx(), responseType) {
                                @Override
                                public void sendResponse(Message later) {
                                    installing.set(false);
                                    super.sendResponse(later);
                                }
                            });
            respondsLater = response == null;
            return response;
        } finally {
            if (!respondsLater) {
                installing.set(false);
            }
        }
    }

    /**
     * A leader that missed acknowledgements may offer a snapshot of entries that this replica has applied. JRaft would fetch it and
     * refuse it as stale, at every retry. With index 0 it checks the term and reports success, so the leader goes on with its log.
     */
    private static InstallSnapshotRequest unlessApplied(Node node, InstallSnapshotRequest request) {
        return request.getMeta().getLastIncludedIndex() < node.getLastAppliedLogIndex()
                ? request.toBuilder()
                        .setMeta(request.getMeta().toBuilder().setLastIncludedIndex(0))
                        .build()
                : request;
    }

    /** The running replica {@code peer} of {@code group}, or null. */
    static @Nullable Node find(String group, String peer) {
        PeerId id = new PeerId();
        return id.parse(peer) ? NodeManager.getInstance().get(group, id) : null;
    }

    /** The error response if the replica's gate refuses the request, else null. */
    static @Nullable Message refusal(Node node, Message request, Message responseType) {
        String why = node.getOptions() instanceof RaftNodeOptions options && !(request instanceof ReadIndexRequest)
                ? options.gate().refusal(request)
                : null;
        return why == null ? null : RESPONSES.newResponse(responseType, RaftError.EBUSY, "%s", why);
    }

    /** The error response for a replica that does not run on this node. */
    static Message notFound(String group, String peer, Message responseType) {
        return RESPONSES.newResponse(responseType, RaftError.ENOENT, "no replica %s of group %s here", peer, group);
    }

    /** Whether the response to an append is {@link #notFound}. */
    static boolean isNotFound(Message response) {
        return hasError(response, RaftError.ENOENT);
    }

    /** Whether the response to an append is a {@link #refusal} or backpressure. A heartbeat meets no backpressure. */
    static boolean isBusy(Message response) {
        return hasError(response, RaftError.EBUSY);
    }

    private static boolean hasError(Message response, RaftError code) {
        Message error = response instanceof AppendEntriesResponse answer ? answer.getErrorResponse() : response;
        return error instanceof ErrorResponse why && why.getErrorCode() == code.getNumber();
    }

    @Override
    public void handleRequest(RpcContext call, T request) {
        Message response = respond(call, request);
        if (response != null) {
            call.sendResponse(response);
        }
    }

    private @Nullable Message respond(RpcContext call, T request) {
        Node node = find(group.apply(request), peer.apply(request));
        if (node == null) {
            return notFound(group.apply(request), peer.apply(request), responseType);
        }
        Message refusal = refusal(node, request, responseType);
        try {
            return refusal != null ? refusal : handler.handle(node, request, new RpcRequestClosure(call, responseType));
        } catch (IllegalStateException e) {
            // JRaft releases the node's lock in the middle of an election, and does not notice a shutdown meanwhile.
            if (node.getNodeState().isActive()) {
                throw e;
            }
            boolean answered = call instanceof InboundCall inbound && inbound.isAnswered();
            return answered ? null : notFound(group.apply(request), peer.apply(request), responseType);
        }
    }

    @Override
    public String interest() {
        return type.getName();
    }
}
