package io.raftmq.store.transport;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.google.protobuf.ByteString;
import io.raftmq.store.NotLeaderException;
import io.raftmq.store.transport.liveness.Quorum;
import io.raftmq.store.transport.liveness.QuorumRound;
import io.raftmq.store.transport.liveness.QuorumRound.Verdict;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Finds an index at or beyond everything that the group had committed before the call (Raft dissertation, section 6.4). JRaft's own
 * ReadIndex is not used: during a change of voters it asks only the new ones, and it counts a leader that is no voter. The messages
 * are JRaft's, so every release understands them. All methods may wait for the group's lock. Thread-safe.
 */
public final class ReadIndex {
    private static final int TIMEOUT_MILLIS = 2_000;

    private final Node node;
    private final PeerId self;
    private final ReplicatorGroup replicators;
    private final ReplicatorOptions leader;
    private final Supplier<Quorum> quorum;

    ReadIndex(Node node, ReplicatorGroup replicators, Supplier<Quorum> quorum) {
        this.node = node;
        this.self = node.getNodeId().getPeerId();
        this.replicators = replicators;
        this.leader = JraftPatches.commonOptions(replicators);
        this.quorum = quorum;
    }

    /** From this replica's quorum if it leads, else from its leader. */
    public CompletableFuture<Long> find(long slackMillis) {
        PeerId known = node.getLeaderId();
        if (known == null) {
            return refused("no leader is known");
        }
        return known.equals(self) ? confirm() : ask(node, known, self, slackMillis);
    }

    /** Asks {@code leader} in the name of {@code member}, which that leader must have in its configuration. */
    public static CompletableFuture<Long> ask(Node node, PeerId leader, PeerId member, long slackMillis) {
        CompletableFuture<Long> index = new CompletableFuture<>();
        ReadIndexRequest request = ReadIndexRequest.newBuilder()
                .setGroupId(node.getGroupId())
                .setServerId(member.toString())
                .setPeerId(leader.toString())
                .addEntries(ByteString.EMPTY)
                .build();
        RpcResponseClosureAdapter<ReadIndexResponse> done = new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                if (status.isOk() && getResponse().getSuccess()) {
                    index.complete(getResponse().getIndex());
                } else {
                    index.completeExceptionally(new NotLeaderException(
                            node.getGroupId() + ": " + leader + " did not confirm its leadership: " + status));
                }
            }
        };
        var unused = ((NodeImpl) node)
                .getRpcService()
                .readIndex(leader.getEndpoint(), request, (int) (TIMEOUT_MILLIS + slackMillis), done);
        return index;
    }

    /** Responds to another replica's request. */
    void serve(ReadIndexRequest request, RpcRequestClosure done) {
        PeerId asking = new PeerId();
        boolean member = asking.parse(request.getServerId()) && (asking.equals(self) || replicators.contains(asking));
        CompletableFuture<Long> index = member ? confirm() : refused(asking + " is not in the configuration");
        var unused = index.whenComplete((found, failure) -> {
            if (failure == null) {
                done.sendResponse(ReadIndexResponse.newBuilder()
                        .setSuccess(true)
                        .setIndex(found)
                        .build());
            } else {
                done.run(new Status(RaftError.EPERM, "%s", failure.getMessage()));
            }
        });
    }

    private CompletableFuture<Long> confirm() {
        if (!node.isLeader()) {
            return refused("this replica does not lead");
        }
        long term = leader.getTerm();
        long committed = leader.getBallotBox().getLastCommittedIndex();
        // An earlier leader may have committed more than this one knows, until this one has committed an entry itself.
        if (leader.getLogManager().getTerm(committed) != term) {
            return refused("the leader has not yet committed an entry in its term");
        }
        Quorum needed = quorum.get();
        if (!node.isLeader() || leader.getTerm() != term) {
            return refused("leadership was lost during the read");
        }
        CompletableFuture<Long> index = new CompletableFuture<>();
        new QuorumRound(self, (voter, then) -> Heartbeats.checkTerm(replicators, voter, term, then), verdict -> {
                    if (verdict == Verdict.ACCEPTED) {
                        index.complete(committed);
                    } else {
                        index.completeExceptionally(refusal("no quorum confirmed the leadership"));
                    }
                })
                .ask(needed);
        return index;
    }

    private CompletableFuture<Long> refused(String why) {
        return CompletableFuture.failedFuture(refusal(why));
    }

    private NotLeaderException refusal(String why) {
        return new NotLeaderException(node.getGroupId() + ": " + why);
    }
}
