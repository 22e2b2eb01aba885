package io.raftmq.store.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.Task;

/** The one way of a task into JRaft. */
final class Tasks {
    private Tasks() {}

    /**
     * Hands a task to a node, which another thread may be ending.
     *
     * @throws IllegalStateException if the node is being shut down, or is down
     */
    static void apply(Node node, Task task) {
        try {
            node.apply(task);
        } catch (NullPointerException e) {
            // Once it is down, JRaft 1.4.1 forgets its ring, and that it was shut down.
            // To ask before would leave a gap.
            throw node.getNodeState().isActive() ? e : new IllegalStateException("the node is down", e);
        }
    }
}
