package io.raftmq.store.transport;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import java.lang.reflect.Field;

/**
 * JRaft runs no election timer in a learner, and starts none when the learner becomes a voter: until its next step down such a
 * replica stands for no election, and can be the only one that could win. There is no call for that, so the timer is reached by
 * reflection.
 */
final class ElectionTimers {
    private static final Field TIMER = JraftPatches.field(NodeImpl.class, "electionTimer");

    private ElectionTimers() {}

    /** Starts the timer of a node that votes; nothing happens if it runs. It does nothing in a leader. */
    static void start(Node voter) {
        try {
            ((RepeatedTimer) TIMER.get(voter)).start();
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
