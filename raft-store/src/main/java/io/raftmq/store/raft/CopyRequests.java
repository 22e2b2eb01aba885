package io.raftmq.store.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.google.protobuf.Message;
import java.util.function.Predicate;

/**
 * Tells which of a replica's requests fill a learner, and are rate limited. Voters never are, since a quorum may be waiting for
 * them. Nor are the entries appended since the learner was added, so a copy ends however fast producers send.
 */
record CopyRequests(PeerId self, ConfigurationHistory history, Admission admission) implements Predicate<Message> {
    @Override
    public boolean test(Message request) {
        if (request instanceof AppendEntriesRequest append) {
            return append.getEntriesCount() > 0
                    && history.goesBeyond(append.getPrevLogIndex() + append.getEntriesCount())
                    && !isVoter(PeerId.parsePeer(append.getPeerId()));
        }
        return request instanceof GetFileRequest && !(admission.isMember() && isVoter(self));
    }

    private boolean isVoter(PeerId peer) {
        return history.latest()
                .filter(latest -> latest.allVoters().contains(peer))
                .isPresent();
    }
}
