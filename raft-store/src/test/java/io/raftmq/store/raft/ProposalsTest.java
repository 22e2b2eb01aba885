package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import io.raftmq.store.GroupId;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ProposalsTest {
    private static final GroupId GROUP = new GroupId(1, 0);

    /** Another thread may end the node between the look at the leadership and the call. */
    @Test
    void aProposalFailsAndGivesItsBytesBackIfTheNodeIsDown() {
        // A node that never began fails as one does that has ended: it lacks its parts, and knows of no shutdown.
        Node down = RaftServiceFactory.createRaftNode(GROUP.toString(), new PeerId("127.0.0.1", 1));
        Leadership leadership = new Leadership();
        leadership.began(1);
        ProposalBudget budget = new ProposalBudget(10);
        Ack ack = new Ack();

        new Proposals(GROUP, down, leadership, budget, new HostCounters()).propose(ByteBuffer.allocate(10), 1, ack);

        assertThat(ack.index).isCompletedExceptionally();
        assertThat(budget.take(10)).isTrue();
    }
}
