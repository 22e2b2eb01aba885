package io.raftmq.store.raft.sim;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.PeerId;
import io.raftmq.store.raft.ReplicaView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks Raft's invariants on every group of every store in this JVM, such as those of a cluster of brokers. Virtual time only. */
public final class RaftMonitor implements AutoCloseable {
    private static final int MAX_VIOLATIONS = 10;

    private final Map<String, GroupMonitor> groups = new LinkedHashMap<>();
    private final Set<Integer> withoutPower = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private long looks;
    private volatile boolean closed;

    /** Looks at all replicas at this interval, until it is closed. */
    public RaftMonitor(Duration interval) {
        Thread thread = new Thread(() -> run(interval), "raft-monitor");
        thread.setDaemon(true);
        thread.start();
    }

    /** Takes a last look at the node with this Raft port, and ignores it until {@link #powerOn}. Call it at the instant of the cut. */
    public void powerCut(int raftPort) {
        check();
        withoutPower.add(raftPort);
    }

    /** To be called when the node's old store has closed. */
    public void powerOn(int raftPort) {
        withoutPower.remove(raftPort);
    }

    public List<String> violations() {
        return List.copyOf(violations);
    }

    /** How often a replica has been checked. */
    public long looks() {
        return looks;
    }

    /** Also needed before a recovery or a promotion, which rewrites logs. */
    @Override
    public void close() {
        closed = true;
    }

    private void run(Duration interval) {
        try {
            while (!closed) {
                check();
                Thread.sleep(interval.toMillis());
            }
        } catch (InterruptedException | RuntimeException e) {
            violations.add("the Raft monitor failed: " + e);
        }
    }

    private void check() {
        if (closed) {
            return;
        }
        for (Node node : NodeManager.getInstance().getAllNodes()) {
            if (ReplicaView.canView(node)) {
                groups.computeIfAbsent(node.getGroupId(), this::monitor)
                        .record(node.getNodeId().getPeerId());
                looks++;
            }
        }
        groups.values().forEach(GroupMonitor::checkAll);
    }

    private GroupMonitor monitor(String group) {
        return new GroupMonitor(
                group,
                (PeerId peer) -> !withoutPower.contains(peer.getPort()),
                (invariant, detail) -> {
                    if (violations.size() < MAX_VIOLATIONS) {
                        violations.add(group + ": " + invariant.violated(detail).getMessage());
                    }
                },
                (moment, peer) -> {});
    }
}
