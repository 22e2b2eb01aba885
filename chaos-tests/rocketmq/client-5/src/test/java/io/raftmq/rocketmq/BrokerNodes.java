package io.raftmq.rocketmq;

import java.util.List;

/** Runs the nodes of a cluster. {@link Broker} describes the operations. */
interface BrokerNodes {
    /** Deletes what an earlier run has left, starts all nodes, and waits until they are ready. */
    void create();

    void kill(int... ids);

    void stop(int... ids);

    void restart(int... ids);

    void wipe(int... ids);

    String raftmq(List<String> arguments);

    void close();
}
