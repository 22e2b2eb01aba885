package io.raftmq.store.transport;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.raftmq.store.transport.liveness.TermConfirmation.Verdict;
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

    /** Sends one, and tells what the voter says of this leader's term. */
    static void checkTerm(ReplicatorGroup replicators, PeerId voter, Consumer<Verdict> then) {
        replicators.sendHeartbeat(voter, new RpcResponseClosureAdapter<AppendEntriesResponse>() {
            @Override
            public void run(Status status) {
                if (!status.isOk()) {
                    then.accept(Verdict.NO_RESPONSE);
                    return;
                }
                // A voter that only lacks entries says where its log ends.
                boolean accepted = getResponse().getSuccess() || getResponse().hasLastLogIndex();
                then.accept(accepted ? Verdict.ACCEPTED : Verdict.LATER_TERM);
            }
        });
    }
}
