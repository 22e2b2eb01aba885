package io.raftmq.store.raft.sim;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.Message;
import io.raftmq.store.raft.ReplicaView;
import io.raftmq.store.raft.sim.Coverage.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Requests that Raft must tolerate at any time, and that real faults produce only rarely. Their responses are checked and then dropped.
 * Virtual time only.
 */
final class StrayRequests {
    private static final int KEPT = 200;
    /** No replica has it, so a vote for it elects nobody. */
    private static final int UNUSED_INCARNATION = 9;

    private record Sent(char from, char to, Message request) {}

    private final Group group;
    private final Random sampling = new Random(1);
    private final List<Sent> kept = new ArrayList<>();

    StrayRequests(Group group) {
        this.group = group;
    }

    /** Keeps a sample of the common requests, and all of the rarer kinds. */
    void keep(char from, char to, Message request) {
        boolean common = request instanceof AppendEntriesRequest
                || request instanceof ReadIndexRequest
                || (request instanceof RequestVoteRequest vote && vote.getPreVote());
        if ((common && sampling.nextInt(8) > 0) || request.getSerializedSize() > 4_096) {
            return;
        }
        if (kept.size() == KEPT) {
            kept.remove(sampling.nextInt(KEPT));
        }
        kept.add(new Sent(from, to, request));
    }

    /** Delivers an earlier request again: to {@code node}, or with null to any. */
    void replay(Random random, @Nullable Character node) {
        List<Sent> some = kept.stream().filter(each -> node == null || each.to() == node).toList();
        if (!some.isEmpty()) {
            // The latest requests can still be current.
            int age = random.nextInt(random.nextBoolean() ? Math.min(4, some.size()) : some.size());
            deliver(some.get(some.size() - 1 - age));
        }
    }

    /** As if the replica's election timeout had expired, and a quorum had agreed to an election. */
    void startElection(char node) {
        ReplicaView replica = group.monitor.view(peer(node));
        if (replica != null) {
            group.note(node + " is made to stand for election");
            deliver(new Sent(node, node, TimeoutNowRequest.newBuilder()
                    .setGroupId(group.id.toString())
                    .setServerId(peer(node).toString())
                    .setPeerId(peer(node).toString())
                    .setTerm(replica.term())
                    .build()));
        }
    }

    /** A candidate whose log is a prefix of the committed one asks in the replica's term or the next. */
    void askForVote(Random random, char node) {
        ReplicaView replica = group.monitor.view(peer(node));
        if (replica == null) {
            return;
        }
        Commits commits = group.monitor.commits;
        LogId joinPoint = replica.joinPoint();
        long near = joinPoint != null && joinPoint.getIndex() > replica.last().getIndex() ? joinPoint.getIndex() : replica.last().getIndex();
        long index = Math.max(0, Math.min(commits.index(), random.nextBoolean() ? near - random.nextInt(3) : random.nextLong(near + 1)));
        long term = Math.max(1, Math.max(replica.term(), group.monitor.leaderTerm()) + random.nextInt(2));
        PeerId candidate = new PeerId(peer(node).getEndpoint(), UNUSED_INCARNATION);
        group.note(node + " is asked for its vote in term " + term + " by a stranger with entry " + index);
        deliver(new Sent(node, node, RequestVoteRequest.newBuilder()
                .setGroupId(group.id.toString())
                .setServerId(candidate.toString())
                .setPeerId(peer(node).toString())
                .setPreVote(false)
                .setTerm(term)
                .setLastLogIndex(index)
                .setLastLogTerm(commits.term(index))
                .build()));
    }

    private void deliver(Sent sent) {
        if (group.cluster.network.replay(group, sent.from(), sent.to(), sent.request())) {
            group.cluster.coverage.count(Event.STRAY_REQUEST);
        }
    }

    private PeerId peer(char node) {
        return group.cluster.network.peer(node);
    }
}
