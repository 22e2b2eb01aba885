package io.raftmq.chaos.nemesis;

import java.util.List;
import java.util.Random;

/** Nodes that stay down while the others must serve: until their replicas lag far behind, or for good. */
final class OutageFaults {
    private final Nodes nodes;
    private final Operator operator;
    private final Traffic traffic;
    private final FaultLog log;

    OutageFaults(Nodes nodes, Operator operator, Traffic traffic, FaultLog log) {
        this.nodes = nodes;
        this.operator = operator;
        this.traffic = traffic;
        this.log = log;
    }

    /** The leader stays down until the others serve. */
    void killLeader(BulkPartition partition) {
        serveWithout(partition.killLeader("with a large log"));
    }

    /** A follower misses much and returns. The leader is killed while it catches up, so it is needed for the majority. */
    void nodeDown(BulkPartition partition, Random random) {
        int follower = partition.follower(random);
        FaultLog.Entry absence = fallBehind(FaultKind.NODE_DOWN, partition, follower);
        nodes.launch(follower);
        absence.end();
        nodes.await("node " + follower + " runs " + partition.group(), () -> partition.applied(follower) >= 0);
        serveWithout(partition.killLeaderDuringCopy(follower, partition.applied(follower)));
    }

    /**
     * A follower misses much, then both other replicas are killed and only one of them restarts. That one has forgotten what was
     * committed, and can commit only through the follower.
     */
    void laggingMajority(BulkPartition partition, Random random) {
        List<Integer> voters = partition.voters();
        int follower = partition.follower(random);
        FaultLog.Entry lag = fallBehind(FaultKind.LAGGING_MAJORITY, partition, follower);
        FaultLog.Entry kill = partition.killLeader("while node " + follower + " was down and lagging");
        int other = voters.stream()
                .filter(node -> node != follower && node != kill.node())
                .findFirst()
                .orElseThrow();
        FaultLog.Entry absence = log.begin(FaultKind.NODE_DOWN, List.of(other)).prove(nodes.kill(other));
        nodes.launch(follower);
        nodes.launch(kill.node());
        nodes.awaitServed();
        kill.end();
        lag.prove(true, "it formed the quorum with node " + kill.node()).end();
        nodes.launch(other);
        absence.prove(true, "it stayed down until the restarted replicas served")
                .end();
    }

    /**
     * A node never returns. It is drained and removed as the manual says, and a leader is killed while its replicas are rebuilt
     * elsewhere. An empty node then joins under its id, so that the cluster keeps its size.
     */
    void nodeLost(BulkPartition partition, Random random) {
        List<Integer> before = partition.voters();
        int lost = before.get(random.nextInt(before.size()));
        FaultLog.Entry loss = log.begin(FaultKind.NODE_LOST, List.of(lost));
        loss.prove(nodes.kill(lost)).prove(nodes.wipe(lost));
        nodes.awaitServed();
        nodes.await("the drain of node " + lost + " is accepted", () -> operator.drain(lost));
        FaultLog.Entry kill = partition.killLeaderDuringCopy(partition.awaitNewcomer(before), 0);
        nodes.launch(kill.node());
        nodes.awaitServed();
        kill.end();
        nodes.await("node " + lost + " is drained and removed", () -> operator.remove(lost));
        loss.prove(true, "it was drained and removed while it was down").end();
        nodes.launch(lost);
        nodes.awaitRefilled(lost);
    }

    private FaultLog.Entry fallBehind(FaultKind kind, BulkPartition partition, int follower) {
        FaultLog.Entry fault = log.begin(kind, List.of(follower)).prove(nodes.kill(follower));
        int missed = traffic.append(partition.number(), traffic.lagMib());
        return fault.prove(missed == traffic.lagMib(), "it missed " + missed + " MiB of " + partition.group());
    }

    private void serveWithout(FaultLog.Entry kill) {
        nodes.awaitServed();
        nodes.launch(kill.node());
        kill.end();
    }
}
