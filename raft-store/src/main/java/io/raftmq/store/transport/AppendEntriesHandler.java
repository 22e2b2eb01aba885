package io.raftmq.store.transport;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseFactory;
import com.google.protobuf.Message;
import io.raftmq.store.transport.frame.MessageType;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Entries and heartbeats on their way to a group. It stands in for JRaft's own processor, which keeps a thread for each
 * group and peer. What must hold is that a group gets its entries in the order they were sent: a strand a group does
 * that. They are taken in where the group's steps run, but for the first of a new leader: with its term the vote is written,
 * which waits for the disk. Heartbeats need no order and overtake. Answers need none either: the sender's replicator sorts them.
 */
final class AppendEntriesHandler {
    private static final RpcResponseFactory RESPONSES = new RpcResponseFactory() {};

    private final Executor entriesLane;
    private final Executor urgentLane;
    private final Map<String, Followed> followed = new ConcurrentHashMap<>();

    /** A group that has a replica here. */
    private static final class Followed {
        final Strand strand = new Strand();
        final Node node;
        final String peer;
        final Executor steps;
        /** Of the leader whose entries were taken in last. */
        volatile long term = -1;

        Followed(Node node, Executor steps) {
            this.node = node;
            this.peer = node.getNodeId().getPeerId().toString();
            this.steps = steps;
        }
    }

    AppendEntriesHandler(Executor entriesLane, Executor urgentLane) {
        this.entriesLane = entriesLane;
        this.urgentLane = urgentLane;
    }

    /** Where {@code request} must run. */
    Executor laneOf(AppendEntriesRequest request) {
        if (MessageType.isHeartbeat(request)) {
            return urgentLane;
        }
        Followed group = groupOf(request);
        // Made-up names take no memory.
        return group == null ? entriesLane : task -> group.strand.execute(placeOf(request, group), task);
    }

    private Executor placeOf(AppendEntriesRequest request, Followed group) {
        return request.getTerm() == group.term ? group.steps : entriesLane;
    }

    private @Nullable Followed groupOf(AppendEntriesRequest request) {
        Followed known = followed.get(request.getGroupId());
        Node node = known == null ? nodeOf(request) : null;
        return node == null
                ? known
                : followed.computeIfAbsent(request.getGroupId(), group -> new Followed(node, stepsOf(node)));
    }

    private Executor stepsOf(Node node) {
        return node.getOptions() instanceof RaftNodeOptions options ? options.steps(entriesLane) : entriesLane;
    }

    private @Nullable Node nodeOf(AppendEntriesRequest request) {
        Followed known = followed.get(request.getGroupId());
        if (known != null
                && known.peer.equals(request.getPeerId())
                && known.node.getNodeState().isActive()) {
            return known.node;
        }
        return ReplicaRequests.find(request.getGroupId(), request.getPeerId());
    }

    /**
     * Where the disk is full JRaft would keep entries in memory until there is room. The leader is known all the same, goes on asking,
     * and sends them once it may.
     */
    private static @Nullable Message handed(Node node, InboundCall call, AppendEntriesRequest request, boolean full) {
        AppendEntriesResponse empty = AppendEntriesResponse.getDefaultInstance();
        Message answer = full && request.getEntriesCount() > 0
                ? null
                : ((RaftServerService) node)
                        .handleAppendEntriesRequest(untrimmed(node, request), new RpcRequestClosure(call, empty));
        boolean wouldSendMore = answer == null || (answer instanceof AppendEntriesResponse told && told.getSuccess());
        return full && wouldSendMore ? RESPONSES.newResponse(empty, RaftError.EBUSY, "the disk is full") : answer;
    }

    private static AppendEntriesRequest untrimmed(Node node, AppendEntriesRequest request) {
        return node.getOptions() instanceof RaftNodeOptions options
                ? TrimmedPrefix.skip(request, options.trimmedUpTo())
                : request;
    }

    private static boolean lacksRoom(Node node, AppendEntriesRequest request) {
        return node.getOptions() instanceof RaftNodeOptions options && options.lacksRoomFor(request);
    }

    /** A group runs here no longer. */
    void forget(String group) {
        followed.remove(group);
    }

    /** Handles a notice as the heartbeat that it stands for, and returns whether the replica accepted it. May wait for the group's lock. */
    boolean handle(CommitNotice notice) {
        AppendEntriesRequest heartbeat = notice.toHeartbeat();
        Node node = nodeOf(heartbeat);
        if (node == null || !(node.getOptions() instanceof RaftNodeOptions options)) {
            return false;
        }
        CommitProgress progress = options.commitProgress();
        if (progress == null
                || !progress.hasStored(notice.term(), notice.index())
                || options.gate().refusal(heartbeat) != null) {
            return false;
        }
        // JRaft returns the response to a heartbeat, and needs no closure for it.
        Message response = ((RaftServerService) node).handleAppendEntriesRequest(untrimmed(node, heartbeat), null);
        return response instanceof AppendEntriesResponse answer && answer.getSuccess();
    }

    void handle(InboundCall call, AppendEntriesRequest request) {
        Node node = nodeOf(request);
        AppendEntriesResponse empty = AppendEntriesResponse.getDefaultInstance();
        Message answer;
        if (node == null) {
            answer = ReplicaRequests.notFound(request.getGroupId(), request.getPeerId(), empty);
        } else {
            Message refusal = ReplicaRequests.refusal(node, request, empty);
            if (refusal != null) {
                call.sendResponse(refusal);
                return;
            }
            answer = handed(node, call, request, !MessageType.isHeartbeat(request) && lacksRoom(node, request));
        }
        if (answer != null) {
            call.sendResponse(answer);
        }
        Followed group = followed.get(request.getGroupId());
        if (group == null || node == null) {
            return; // perhaps meant for an earlier incarnation of this replica
        }
        if (group.node != node) {
            followed.remove(request.getGroupId(), group); // the group was started anew
        } else if (!MessageType.isHeartbeat(request)) {
            group.term = request.getTerm();
        }
    }
}
