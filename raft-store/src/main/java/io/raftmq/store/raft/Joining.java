package io.raftmq.store.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.google.protobuf.ByteString;
import io.raftmq.store.GroupId;
import io.raftmq.store.GroupOptions;
import io.raftmq.store.PeerAddress;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The disk and network side of an {@link Admission}. */
final class Joining {
    private static final int READ_INDEX_TIMEOUT_MILLIS = 2_000;

    private final HostResources host;
    private final GroupId group;
    private final Node node;
    private final LocalWrites writes;

    Joining(HostResources host, GroupId group, Node node, LocalWrites writes) {
        this.writes = writes;
        this.host = host;
        this.group = group;
        this.node = node;
    }

    /** The admission of a replica that is about to start. */
    Admission admission(GroupOptions options, ConfigurationHistory history) {
        JoinPoint known = JoinPoint.read(host.state(), group);
        return new Admission(group, known != null ? known : infer(options, history), this::readIndex, this::persist);
    }

    /** Decides about a replica without a stored join point: a new one, or one that an earlier release wrote. */
    private @Nullable JoinPoint infer(GroupOptions options, ConfigurationHistory history) {
        PeerAddress self = host.options().self();
        Set<PeerAddress> voters = options.committedVoters();
        if (options.initialVoters().contains(self)) {
            return founder(); // not flushed: until the voters change, the next start decides the same
        }
        if (!hasData()) {
            if (!voters.contains(self)) {
                return null;
            }
            // An initial voter that starts late. An erased replica is a voter again only after it has stored something.
            JoinPoint point = founder();
            host.state().flushIfRoom();
            return point;
        }
        // An earlier release may have been copying the log. If the committed voters are in it, it is past its own
        // removal.
        boolean copied = voters.isEmpty()
                || history.all().stream()
                        .anyMatch(each -> voters.equals(Peers.fromJraft(each.voters()))
                                || voters.equals(Peers.fromJraft(each.oldVoters())));
        return copied ? founder() : null;
    }

    private JoinPoint founder() {
        JoinPoint.FOUNDER.write(host.state(), group);
        return JoinPoint.FOUNDER;
    }

    private boolean hasData() {
        return host.commitLog().group(group).lastIndex() > 0
                || host.commitLog().votes().read(group).term() > 0;
    }

    private CompletableFuture<Void> persist(JoinPoint point) {
        return writes.durably(() -> point.write(host.state(), group));
    }

    private CompletableFuture<Long> readIndex(String leader) {
        CompletableFuture<Long> index = new CompletableFuture<>();
        PeerId peer = new PeerId();
        if (!peer.parse(leader)) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("not a peer: " + leader));
        }
        // In the leader's own name: JRaft answers only members, and a replica being promoted is none for a moment.
        ReadIndexRequest request = ReadIndexRequest.newBuilder()
                .setGroupId(node.getGroupId())
                .setServerId(leader)
                .setPeerId(leader)
                .addEntries(ByteString.EMPTY)
                .build();
        RpcResponseClosureAdapter<ReadIndexResponse> done = new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                if (status.isOk() && getResponse().getSuccess()) {
                    index.complete(getResponse().getIndex());
                } else {
                    index.completeExceptionally(
                            new IllegalStateException(leader + " did not confirm its leadership: " + status));
                }
            }
        };
        var unused = ((NodeImpl) node)
                .getRpcService()
                .readIndex(peer.getEndpoint(), request, READ_INDEX_TIMEOUT_MILLIS, done);
        return index;
    }
}
