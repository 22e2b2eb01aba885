package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.ClusterDescription;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.ops.NodeOps;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** For commands that ask every live node. */
final class LiveNodes {
    private LiveNodes() {}

    /** Without a metadata leader it is not known which nodes are alive. */
    static List<Integer> of(ClusterDescription cluster) {
        return cluster.nodes().stream()
                .filter(node -> node.alive() || cluster.metaLeader() < 0)
                .map(ClusterDescription.Node::id)
                .toList();
    }

    /** Warns that {@code what} is missing of each node that fails, unless it is the only one. Returns the exit code. */
    static int ask(RootCommand root, Admin admin, @Nullable Integer only, String what, IntConsumer call) {
        List<Integer> nodes = only != null ? List.of(only) : of(admin.describeCluster());
        int exit = ExitCodes.OK;
        for (var failure : NodeOps.callEach(nodes, call).entrySet()) {
            RaftMqException e = failure.getValue();
            if (nodes.size() == 1) {
                throw e;
            }
            root.warn("the " + what + " of node " + failure.getKey() + " are missing: " + e.getMessage());
            exit = ExitCodes.of(e);
        }
        return exit;
    }
}
