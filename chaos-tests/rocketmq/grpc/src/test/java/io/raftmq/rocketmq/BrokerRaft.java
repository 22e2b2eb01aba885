package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.BrokerLoader.call;
import static io.raftmq.rocketmq.BrokerLoader.create;
import static io.raftmq.rocketmq.BrokerLoader.type;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** Runs raft-store's {@code RaftMonitor} on a cluster, which must be the only one in this JVM. It needs virtual time. */
public final class BrokerRaft implements AutoCloseable {
    private static final String REPLICA_VIEW = "io.raftmq.store.raft.ReplicaView";

    private final Broker broker;
    private final Object monitor;

    public BrokerRaft(Broker broker, Duration interval) {
        this.broker = broker;
        monitor = create("io.raftmq.store.raft.sim.RaftMonitor", interval);
    }

    public void powerCut(int node) {
        callWithPort("powerCut", node);
    }

    public void powerOn(int node) {
        callWithPort("powerOn", node);
    }

    public List<?> violations() {
        return (List<?>) call(monitor, "violations");
    }

    public long looks() {
        return (Long) call(monitor, "looks");
    }

    /** Waits until a leader is in a joint configuration, and returns its node. */
    public OptionalInt awaitChangeOfVoters(Duration limit) throws InterruptedException, ReflectiveOperationException {
        long deadline = System.nanoTime() + limit.toNanos();
        Object manager = call(type("com.alipay.sofa.jraft.NodeManager"), "getInstance");
        Method configuration = type(REPLICA_VIEW).getMethod("configuration");
        Method isStable = configuration.getReturnType().getMethod("isStable");
        while (System.nanoTime() - deadline < 0) {
            // Leaders change seldom, and a joint configuration lasts for about one fsync.
            List<Object> leaders = ((List<?>) call(manager, "getAllNodes"))
                    .stream()
                            .filter(node ->
                                    call(node, "getNodeState").toString().equals("STATE_LEADER"))
                            .map(node -> create(REPLICA_VIEW, node))
                            .toList();
            for (int look = 0; look < 200; look++) {
                for (Object leader : leaders) {
                    if (!(Boolean) isStable.invoke(configuration.invoke(leader))) {
                        return OptionalInt.of(nodeOf(leader));
                    }
                }
                Thread.sleep(1);
            }
        }
        return OptionalInt.empty();
    }

    private int nodeOf(Object replica) throws ReflectiveOperationException {
        Object peer = replica.getClass().getField("self").get(replica);
        return 1 + broker.values("raft").indexOf(call(peer, "getEndpoint").toString());
    }

    private void callWithPort(String method, int node) {
        int port = Integer.parseInt(broker.values("raft").get(node - 1).split(":", -1)[1]);
        try {
            monitor.getClass().getMethod(method, int.class).invoke(monitor, port);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    /** Also needed before logs are rewritten or replaced. */
    @Override
    public void close() {
        call(monitor, "close");
    }
}
