package io.raftmq.store.transport;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.raftmq.store.transport.liveness.QuorumRound.Verdict;
import java.util.function.Consumer;

/** Sends a leader's heartbeat when there is a reason, besides those that JRaft sends by its clock. */
final class Heartbeats {
    private Heartbeats() {}

    /**
     * Sends one; returns at once.
     *
     * @param follower host:port, JRaft's notation
     * @return false if this node does not replicate to it
     */
    static boolean send(ReplicatorGroup replicators, String follower) {
        PeerId peer = new PeerId();
        if (!peer.parse(follower) || !replicators.contains(peer)) {
            return false;
        }
        replicators.sendHeartbeat(peer, new RpcResponseClosureAdapter<AppendEntriesResponse>() {
            @Override
            public void run(Status status) {
                // What follows from the answer, the group's own heartbeats and entries find out.
            }
        });
        return true;
    }

    /** Sends one whose response JRaft handles itself, so that the leader steps down if the follower has a later term. */
    static void learnTerm(ReplicatorGroup replicators, String follower) {
        PeerId peer = new PeerId();
        if (peer.parse(follower)) {
            replicators.sendHeartbeat(peer, null);
        }
    }

    /** Sends one, and tells what the voter says of the leader of {@code term}. */
    static void checkTerm(ReplicatorGroup replicators, PeerId voter, long term, Consumer<Verdict> then) {
        replicators.sendHeartbeat(voter, new RpcResponseClosureAdapter<AppendEntriesResponse>() {
            @Override
            public void run(Status status) {
                if (!status.isOk()) {
                    then.accept(Verdict.NO_RESPONSE);
                    return;
                }
                // A voter that only lacks entries refuses the heartbeat, but accepts the term.
                then.accept(getResponse().getTerm() == term ? Verdict.ACCEPTED : Verdict.LATER_TERM);
            }
        });
    }
}
